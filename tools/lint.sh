# `./dev lint` and `./dev format`. ./dev sources this file.
# shellcheck shell=bash disable=SC2164  # ./dev has set -e.

# The tracked files that end as one of the patterns says, NUL-separated.
tracked() { git -C "$ROOT" ls-files -z -- "$@"; }

run_ruff() { tracked '*.py' | xargs -0r ruff "$@" --quiet --no-cache >&2; }

cmd_format() {
  need clang-format-22
  cd "$ROOT"
  tracked '*.cc' '*.h' | xargs -0r -P "$JOBS" -n 32 clang-format-22 -i
  run_ruff format
}

# Each check adds what has failed to the array `failed`.
lint_text() {
  say "lint: format"
  tracked '*.cc' '*.h' | xargs -0r -P "$JOBS" -n 32 clang-format-22 --dry-run -Werror >&2 ||
    failed+=(format)

  say "lint: the mutants apply"
  "$PYTHON" -B tests/mutation/overlay.py check || failed+=(mutants)

  say "lint: the rules of docs/internals/style.md"
  "$PYTHON" tools/style.py >&2 || failed+=(style)

  say "lint: scripts"
  git grep -lzE '^#!.*\b(ba)?sh\b|^# shellcheck shell' -- . ':!*.md' ':!*.py' ':!*.cc' |
    xargs -0r shellcheck --severity=warning >&2 || failed+=(shellcheck)
  run_ruff check || failed+=(ruff)
  run_ruff format --check || failed+=(ruff-format)

  say "lint: every finding about the brokers' inside is explained"
  local finding
  while IFS= read -r finding; do
    grep -qF -- "\`$finding\`" docs/reference/generated/findings.md ||
      { say "checkers/rules.cc: no rule for $finding"; failed+=(findings); }
  done < <(sed -nE 's/^inline constexpr std::string_view [a-z0-9_]+ = "([a-z-]+)";$/\1/p' \
    checkers/invariants/*.h)
}

# with_compile_commands SCRIPT [ARGUMENTS]: runs a check that needs the compiler's flags.
with_compile_commands() {
  # This folder is only configured: it has the commands that compile each unit.
  (locked lint && configure lint && build lint build.ninja) &&
    compiling "$PYTHON" -B "$@" --build build/lint --jobs "$JOBS" >&2
}

lint_changed() {
  say "lint: each changed header and source compiles alone"
  with_compile_commands tools/alone.py --changed || failed+=(changed)
}

lint_includes() {
  say "lint: every header and source compiles alone"
  with_compile_commands tools/alone.py || failed+=(includes)
}

lint_tidy() {
  say "lint: clang-tidy"
  with_compile_commands tools/tidy.py || failed+=(clang-tidy)
}

# The tools of a language are installed only if it has new files.
lint_new() {
  say "lint: the linters and type checkers of new files"
  local languages SETTINGS=("${SETTINGS[@]}" FAULTLINE_TESTS=ON)
  languages=$("$PYTHON" -B tools/lint_new.py --languages)
  need "${UNIT_PACKAGES[@]}"
  ! grep -qx javascript <<<"$languages" || need_javascript_checks
  ! grep -qx go <<<"$languages" || need_go
  ! grep -qx java <<<"$languages" || need_java
  with_compile_commands tools/lint_new.py || failed+=(new)
}

cmd_lint() {
  local checks failed=() check
  case $* in
    '') checks=(text new changed tidy) ;;
    --includes) checks=(text new includes tidy) ;;
    '--only text' | '--only new' | '--only changed' | '--only includes' | '--only tidy')
      checks=("$2") ;;
    *) die "usage: ./dev lint [--includes | --only text|new|changed|includes|tidy]" ;;
  esac
  need "${BUILD_PACKAGES[@]}" "${LINT_PACKAGES[@]}"
  with_app
  cd "$ROOT"

  for check in "${checks[@]}"; do
    "lint_$check"
    ((${#failed[@]} == 0)) || { say "lint: FAILED: ${failed[*]}"; exit 1; }
  done
  say "lint: clean"
}
