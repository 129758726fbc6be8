# `./dev fuzz`. ./dev sources this file.
# shellcheck shell=bash

# One line per fuzzer. New inputs go to a corpus in the build folder; the seeds under tests/testdata
# are only read.
cmd_fuzz() {
  local seconds=20 wanted=() name binary seeds
  if [[ ${1:-} =~ ^[0-9]+$ ]]; then seconds=$1; shift; fi
  wanted=("$@")
  # With 0 seconds, the usual build replays the seeds. That shows that each fuzzer still compiles.
  local preset=dev limit=-max_total_time=$seconds
  ((seconds > 0)) || preset=$PRESET limit=-runs=0
  need "${BUILD_PACKAGES[@]}" "${UNIT_PACKAGES[@]}" "${SANITIZER_PACKAGES[@]}"
  with_app
  locked "$preset"
  configure "$preset" FAULTLINE_TESTS=ON
  local folder=$ROOT/build/$preset count=0 failures=0
  for name in "${wanted[@]}"; do
    cut -f 1 "$folder/fuzzers.txt" | grep -qxF -- "$name" ||
      die "no fuzzer named '$name'; there are: $(cut -f 1 "$folder/fuzzers.txt" | paste -sd ' ')"
  done
  ((${#wanted[@]})) || mapfile -t wanted < <(cut -f 1 "$folder/fuzzers.txt")
  build "$preset" "${wanted[@]/#/fuzz_}"
  unlocked
  while IFS=$'\t' read -r name binary seeds; do
    [[ " ${wanted[*]} " == *" $name "* ]] || continue
    mkdir -p "$folder/corpus/$name" "$folder/findings/$name"
    local log=$folder/findings/$name/log
    count=$((count + 1))
    # shellcheck disable=SC2086  # the seeds are a list of folders
    if (cd "$folder/findings/$name" &&
      "$binary" "$limit" -timeout=10 -rss_limit_mb=2048 -print_final_stats=1 \
      "$folder/corpus/$name" $seeds >"$log" 2>&1); then
      printf 'fuzz %-24s ok      %s runs in %s s, %s inputs\n' "$name" \
        "$(sed -n 's/^stat::number_of_executed_units: *//p' "$log")" "$seconds" \
        "$(find "$folder/corpus/$name" -type f | wc -l)"
    else
      failures=$((failures + 1))
      grep -aE 'ERROR|SUMMARY|runtime error|ENSURE|Test unit written' "$log" >&2 ||
        tail -n 20 "$log" >&2
      printf 'fuzz %-24s FAILED  repeat: %s %s\n' "$name" "$binary" \
        "$(sed -n "s|.*Test unit written to \./|$folder/findings/$name/|p" "$log" | tail -n 1)"
    fi
  done <"$folder/fuzzers.txt"
  ((count)) || die "no fuzzer was built"
  printf '%d passed, %d failed\n' $((count - failures)) "$failures"
  ((failures == 0))
}
