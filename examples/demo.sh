#!/usr/bin/env bash
# usage: examples/demo.sh PROGRAM FOLDER
#
# What `./dev demo` shows: a simulated cluster that survives its faults, and then the same broker
# with a known bug, whose report goes into FOLDER. The exit status is 0 if both end as expected.
set -euo pipefail
program=$1 folder=$2

printf '%s\n\n' "1. Three simulated brokers are killed and lose power while clients write and read."
"$program" run leader-crash --seeds 10

printf '\n%s\n%s\n\n' \
  "2. The same broker with a known bug switched on: Kafka's log truncation before KIP-101." \
  "   This run is expected to lose records."
# The scenario names the bug and the finding that it expects, so `run` fails if nothing is lost.
"$program" run kip-101 --shrink --out "$folder"

printf '\n%s\n  %s\n' "That failure was expected. Open its report in a browser:" \
  "$folder/kip-101-seed-1/report.html"
