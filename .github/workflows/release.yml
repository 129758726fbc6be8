# Builds all artifacts for a tag, and keeps them with the workflow's run. It publishes nothing.
name: Release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions:
  contents: read
jobs:
  build:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include:
          - {name: x86_64, command: release --test, files: build/dist}
          - {name: aarch64, command: release --arch aarch64, files: build/dist}
          - {name: debian, command: package, files: build/package/*.deb}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: .github/in-debian ./dev ${{ matrix.command }}
      - uses: actions/upload-artifact@v4
        with:
          name: faultline-${{ matrix.name }}
          path: ${{ matrix.files }}
          if-no-files-found: error
