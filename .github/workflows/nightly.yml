# Runs .ci/nightly, which has the tests that CI leaves out.
name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  nightly:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/cache@v4
        with:
          path: build/ccache
          key: nightly-ccache-${{ github.run_id }}
          restore-keys: nightly-ccache-
      # A job that is run again goes on where it has stopped. The next night begins anew.
      - uses: actions/cache/restore@v4
        with:
          path: build/nightly-*
          key: passed-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: passed-${{ github.run_id }}-
      - run: .github/in-debian .ci/nightly
      - uses: actions/cache/save@v4
        if: always()
        with:
          path: build/nightly-*
          key: passed-${{ github.run_id }}-${{ github.run_attempt }}
