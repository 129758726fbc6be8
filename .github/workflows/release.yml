# Builds all artifacts for a tag, and keeps them with the workflow's run. It publishes nothing.
name: Release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions:
  contents: read
env:
  ACTIONLINT_VERSION: 1.7.12
jobs:
  # One job makes both architectures, because the tests compare them and SHA256SUMS lists both.
  portable:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Install actionlint for the tests, because Debian 12 lacks it
        run: |
          export CGO_ENABLED=0 GOBIN="$PWD/build/actionlint-$ACTIONLINT_VERSION/bin"
          go install "github.com/rhysd/actionlint/cmd/actionlint@v$ACTIONLINT_VERSION"
      - run: .github/in-debian sh -ec './dev release --arch aarch64; ./dev release --test'
      - name: Check that the artifacts have the version of the tag
        if: github.ref_type == 'tag'
        run: ls "build/dist/faultline-${GITHUB_REF_NAME#v}-linux-x86_64.tar.gz"
      - uses: actions/upload-artifact@v4
        with:
          name: faultline-portable
          path: build/dist
          if-no-files-found: error
  debian:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .github/in-debian ./dev package
      - uses: actions/upload-artifact@v4
        with:
          name: faultline-debian
          path: build/package/*.deb
          if-no-files-found: error
      - name: Build the image, and pass a record through it
        run: |
          docker build --file packaging/Containerfile --tag faultline build/package
          docker run --detach --name kafka faultline
          echo hello | docker exec --interactive kafka faultline produce greetings
          docker exec kafka faultline consume greetings --from earliest --count 1 | grep -x hello
          docker stop kafka
          test "$(docker wait kafka)" = 0
          docker save faultline | gzip >build/faultline-image.tar.gz
      - uses: actions/upload-artifact@v4
        with:
          name: faultline-image
          path: build/faultline-image.tar.gz
          if-no-files-found: error
