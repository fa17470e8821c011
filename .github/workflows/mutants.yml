name: mutants

on:
  schedule:
    - cron: '43 3 * * 0'
  workflow_dispatch:

permissions:
  contents: read

concurrency: mutants

jobs:
  store:
    runs-on: ubuntu-latest
    timeout-minutes: 60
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
      - run: .ci/run mutants
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-mutants
          path: '**/target/pit-reports/'
          if-no-files-found: ignore
          retention-days: 14
