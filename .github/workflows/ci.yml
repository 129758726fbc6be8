# Runs .ci/run, which holds all steps, so that a contributor can run the same without GitHub.
# Together the jobs are `.ci/run --all`.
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
  # The number of shards follows from the tests. Nothing is compiled before this job has passed.
  plan:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    outputs:
      jobs: ${{ steps.shards.outputs.jobs }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      # ./dev installs with it what Debian 12 has only in old releases: tools/languages.sh.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - id: shards
        run: |
          .github/in-debian sh -ec '.ci/run text; .ci/run --list --json >build/shards.json'
          jobs=$(jq -c '["common"] + map("shard-\(.shard)") + ["release"]' build/shards.json)
          echo "jobs=$jobs" >>"$GITHUB_OUTPUT"
  run:
    name: ${{ matrix.job }}
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        job: ${{ fromJSON(needs.plan.outputs.jobs) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          fetch-depth: 0 # The step `sources` compares with the commit before the change.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/cache@v4
        with:
          path: build/ccache
          key: ccache-${{ matrix.job }}-${{ github.sha }}
          restore-keys: ccache-${{ matrix.job }}-
      - env:
          BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
          STEP: ${{ matrix.job }}
        # After a forced push, the clone does not have the commit before it.
        run: |
          git cat-file -e "$BASE^{commit}" || BASE=
          .github/in-debian env FAULTLINE_BASE="$BASE" .ci/run "$STEP"
  # A branch protection can require this job, whose name does not depend on the number of shards.
  ci:
    needs: run
    if: always()
    runs-on: ubuntu-24.04
    steps:
      - run: test "${{ needs.run.result }}" = success
