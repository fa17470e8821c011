name: build

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

jobs:
  fast-tier:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: mvn -B -ntp verify

  both-tiers:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      # With the whole history: the compatibility tests build the baselines from it.
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/cache@v4
        with:
          path: ~/.cache/flux-gossip
          key: ${{ hashFiles('.ci/baseline', 'compatibility/baselines.txt') }}
      # The consumers run on each of them; the last one builds.
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: |
            25
            21
            17
          cache: maven
      # promtool evaluates the alerts.
      - if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: sudo apt-get update && sudo apt-get install -y --no-install-recommends prometheus
      # All stages run each night and on request.
      - run: .ci/run ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 'all' || 'default' }}
