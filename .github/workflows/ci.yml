name: CI

on:
  push:
    branches: [main]
  pull_request:
  # For a release.
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      suites: ${{ steps.list.outputs.suites }}
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - id: list
        shell: bash
        run: |
          suites=$(.ci/run --list | jq --null-input --raw-input --compact-output '[inputs]')
          echo "suites=$suites" >>"$GITHUB_OUTPUT"

  suite:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.list.outputs.suites) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # The tests install Debian's packages, mount file systems, use FUSE and loop devices, and make network namespaces.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git procps unzip
      # The upgrade tests build earlier commits.
      - uses: actions/checkout@v7
        with: {fetch-depth: 0, persist-credentials: false}
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 25}
      - uses: actions/setup-go@v7
        with: {go-version-file: sdk-go/go.mod, cache-dependency-path: '**/go.sum'}
      - uses: actions/setup-node@v7
        with: {node-version: 26}
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none}
      # The job's HOME is not root's, which Java uses.
      - uses: actions/cache@v6
        with:
          path: |
            /root/.m2
            /root/.cache/quorate
            ~/.cache/quorate
          key: suite-${{ matrix.suite }}-${{ hashFiles('pom.xml', 'integration-tests/upgrade-from', 'benchmarks/dynoxide-version') }}
          restore-keys: |
            suite-${{ matrix.suite }}-
            suite-base-
      - run: .ci/run "$SUITE"
        env:
          SUITE: ${{ matrix.suite }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with: {name: 'reports-${{ matrix.suite }}', path: target/ci}

  # The oldest Java that Quorate supports.
  java-17:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 17, cache: maven}
      - run: ./mvnw -B verify
      - if: failure()
        uses: actions/upload-artifact@v7
        with: {name: reports-java-17, path: '**/target/*-reports'}

  macos:
    runs-on: macos-15
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 25, cache: maven}
      - run: ./mvnw -B verify
      - if: failure()
        uses: actions/upload-artifact@v7
        with: {name: reports-macos, path: '**/target/*-reports'}
