name: build

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

# A new push to a pull request cancels its earlier run. For other events, a run that has started is finished, but
# only one run waits behind it: GitHub cancels a pending run when another is queued.
concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  fast-tier:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: mvn -B -ntp verify
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.os }}
          path: '**/target/surefire-reports/'
          if-no-files-found: ignore
          retention-days: 14

  # All stages run each night and on request, and the default ones for each push.
  stages:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        env:
          GROUP: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 'all' || 'default' }}
        run: |
          names="$(.ci/run --list "$GROUP" | jq -Rnc '[inputs]')"
          echo "names=$names" >> "$GITHUB_OUTPUT"

  stage:
    needs: stages
    name: ${{ matrix.stage }}
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.stages.outputs.names) }}
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      # With the whole history: the compatibility tests build the release from it, and read its guide.
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      # promtool evaluates the alerts, and the guide's shop runs behind nginx.
      - if: matrix.stage == 'long'
        run: sudo apt-get update && sudo apt-get install -y --no-install-recommends prometheus nginx
      - run: .ci/run ${{ matrix.stage }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.stage }}
          path: '**/target/surefire-reports/'
          if-no-files-found: ignore
          retention-days: 14
