name: Fresh seeds

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  seeds:
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        include:
          - {name: simulations, tests: -pl node/tests}
          - {name: laws, tests: "-pl node/server,sdk-java/tests,gateway/tests,cli '-Dtest=*LawTest'"}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 25, cache: maven}
      # Seeds beyond a factor of 1 differ in each run. A failure prints its seed, and the command that replays it.
      - run: ./mvnw -B -Psoak -Dseeds.factor=5 ${{ matrix.tests }} -am package
      - if: failure()
        uses: actions/upload-artifact@v7
        with: {name: 'reports-${{ matrix.name }}', path: '**/target/*-reports'}
