name: mutants

on:
  schedule:
    - cron: '43 3 * * 0'
  workflow_dispatch:

jobs:
  store:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: .ci/run mutants
