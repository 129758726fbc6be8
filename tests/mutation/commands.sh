# `./dev mutants` and `./dev coverage`. ./dev sources this file.
# shellcheck shell=bash

# The mutants are built in a copy of the tree, by that copy's own `dev`: tests/mutation/README.md.
cmd_mutants() {
  need git
  local overlay=("$PYTHON" -B "$ROOT/tests/mutation/overlay.py")
  local copy=$ROOT/build/written-mutants tests=()
  [[ ${1:-} != edit && ${1:-} != refresh ]] || exec "${overlay[@]}" "$1"
  if [[ ${1:-} != written ]]; then
    [[ " $* " == *" --help "* ]] || locked mutants
    PYTHONPATH=$ROOT/tests exec "$PYTHON" -B "$ROOT/tests/mutation/generated.py" "$@"
  fi

  shift
  [[ " $* " == *" --no-tests "* ]] ||
    mapfile -t tests < <(PYTHONPATH=$ROOT/tests "$PYTHON" -B -c \
      'from bench.hunts import TEST_PROGRAMS; print(*TEST_PROGRAMS, sep="\n")')
  [[ " $* " == *" --help "* ]] ||
    (locked mutants && "${overlay[@]}" copy && "$copy/dev" build "$PRESET" faultline "${tests[@]}")
  exec "$PYTHON" -B "$ROOT/tests/bench/hunts.py" mutant --build "$copy/build/$PRESET" "$@"
}

cmd_coverage() {
  [[ " $* " == *" --help "* ]] || build_instrumented coverage FAULTLINE_COVERAGE=ON faultline
  PYTHONPATH=$ROOT/tests exec "$PYTHON" -B "$ROOT/tests/mutation/reach.py" "$@"
}
