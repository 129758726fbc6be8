# `./dev profile` records tools/profile.tar.xz. ./dev sources this file.
# shellcheck shell=bash

# What is not run here is compiled as without a profile: hence scenarios of every kind, brokers on
# real sockets, the checkers' benchmarks, and histories in several formats.
cmd_profile() {
  with_app
  SETTINGS+=("CMAKE_CXX_FLAGS_RELEASE=-O2 -g0")
  build_instrumented profile FAULTLINE_PROFILE=record faultline faultline_bench
  local folder=$ROOT/build/profile/recorded program=$ROOT/build/profile/cli/faultline name
  rm -rf "$folder"
  # All processes add to one file. Nothing is shrunk, because that kills workers, and one that is
  # just writing would damage it.
  export LLVM_PROFILE_FILE=$folder/%m.profraw
  (cd "$ROOT" && "$program" run scenarios/random.toml --seeds 1..100 >&2)
  for name in kafka zookeeper; do
    "$program" hunt --system "$name" --runs 300 --out "$folder/$name" >&2
  done
  for name in cluster broker coordinators checkers; do
    (cd "$ROOT" && build/profile/tests/bench/faultline_bench "$name" >&2)
  done
  (cd "$ROOT" && "$program" run scenarios/disk/page-cache.toml --no-shrink \
    --out "$folder/found" >&2)
  for name in jsonl json edn; do
    "$program" convert --lossy --to "$name" --out "$folder/history.$name" \
      "$folder/found/page-cache-seed-1/history.jsonl" >&2
    "$program" check "$folder/history.$name" >&2 || true  # it is invalid
  done
  llvm-profdata-22 merge -sparse -o "$folder/faultline.profdata" "$folder"/*.profraw
  (cd "$folder" && cmake -E tar cJf "$ROOT/tools/profile.tar.xz" faultline.profdata)
  say "tools/profile.tar.xz is written"
}
