name: Release

on:
  push:
    tags: ['v[0-9]*']

permissions:
  contents: read

jobs:
  # Every suite, on the commit of the tag.
  tests:
    uses: ./.github/workflows/ci.yml

  build:
    needs: tests
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with: {persist-credentials: false}
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 25, cache: maven}
      - uses: actions/setup-python@v7
        with: {python-version: '3.15'}
      - uses: actions/setup-go@v7
        with: {go-version-file: sdk-go/go.mod, cache-dependency-path: '**/go.sum'}
      - uses: actions/setup-node@v7
        with: {node-version: 26}
      - uses: azure/setup-helm@v5
        with: {version: v4.2.0}
      - run: distribution/release
      - name: The tag names the version that was built
        run: ls "target/release/quorate-${GITHUB_REF_NAME#v}.tar.gz"
      - run: distribution/check-release
      - name: Add the image
        shell: bash
        working-directory: target/release
        run: |
          version=${GITHUB_REF_NAME#v}
          docker build -t "quorate:$version" -f ../../distribution/Dockerfile .
          docker run --rm "quorate:$version" --version
          docker save "quorate:$version" | gzip >"quorate-image-$version.tar.gz"
          shasum -a 256 "quorate-image-$version.tar.gz" >>SHA256SUMS
      - uses: actions/upload-artifact@v7
        with: {name: release, path: target/release}

  # Only this job may write, and it runs none of the build's dependencies.
  draft:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with: {name: release}
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes 'CHANGELOG.md has the changes and the upgrade notes.' ./*
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
