name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  full:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # The tests install Debian's packages, mount file systems and make network namespaces.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git procps unzip
      # The upgrade tests build earlier commits.
      - uses: actions/checkout@v5
        with: {fetch-depth: 0, persist-credentials: false}
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@v6
        with: {go-version-file: sdk-go/go.mod, cache-dependency-path: '**/go.sum'}
      - uses: actions/setup-node@v5
        with: {node-version: 20}
      - uses: mamba-org/setup-micromamba@v2
        with: {init-shell: none}
      # The job's HOME is not root's, which Java uses.
      - uses: actions/cache@v4
        with:
          path: |
            /root/.m2
            /root/.cache/quorate
            ~/.cache/quorate
          key: full-${{ hashFiles('pom.xml', 'integration-tests/upgrade-from') }}
          restore-keys: full-
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with: {name: reports-full, path: '**/target/*-reports'}

  macos:
    runs-on: macos-15
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: 17, cache: maven}
      - run: ./mvnw -B verify
      - if: failure()
        uses: actions/upload-artifact@v4
        with: {name: reports-macos, path: '**/target/*-reports'}
