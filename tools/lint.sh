# `./dev lint` and `./dev format`. ./dev sources this file.
# shellcheck shell=bash disable=SC2164  # ./dev has set -e.

# Debian 12 has no ruff, so it comes from PyPI.
RUFF_VERSION=0.17.8
RUFF_HOME=$ROOT/build/ruff-$RUFF_VERSION

# The tracked files that end as one of the patterns says, NUL-separated.
tracked() { git -C "$ROOT" ls-files -z -- "$@"; }

need_ruff() {
  [[ ! -x $RUFF_HOME/bin/ruff ]] || return 0
  need python3 python3-venv
  "$PYTHON" -m venv "$RUFF_HOME"
  "$RUFF_HOME/bin/python" -m pip install --quiet --disable-pip-version-check \
    "ruff==$RUFF_VERSION" >&2
}

run_ruff() { tracked '*.py' | xargs -0r "$RUFF_HOME/bin/ruff" "$@" --quiet --no-cache >&2; }

cmd_format() {
  need clang-format-19
  need_ruff
  cd "$ROOT"
  tracked '*.cc' '*.h' | xargs -0r -P "$JOBS" -n 32 clang-format-19 -i
  run_ruff format
}

cmd_lint() {
  [[ $# -eq 0 || $* == --includes ]] || die "usage: ./dev lint [--includes]"
  need "${BUILD_PACKAGES[@]}" "${LINT_PACKAGES[@]}"
  with_app
  cd "$ROOT"
  local failed=()

  say "lint: format"
  tracked '*.cc' '*.h' | xargs -0r -P "$JOBS" -n 32 clang-format-19 --dry-run -Werror >&2 ||
    failed+=(format)

  say "lint: the mutants apply"
  "$PYTHON" -B tests/mutation/overlay.py check || failed+=(mutants)

  say "lint: the rules of docs/internals/style.md"
  "$PYTHON" tools/style.py >&2 || failed+=(style)

  say "lint: scripts"
  need_ruff
  git grep -lzE '^#!.*\b(ba)?sh\b|^# shellcheck shell' -- . ':!*.md' ':!*.py' ':!*.cc' |
    xargs -0r shellcheck --severity=warning >&2 || failed+=(shellcheck)
  run_ruff check || failed+=(ruff)
  run_ruff format --check || failed+=(ruff-format)

  say "lint: every finding about the brokers' inside is explained"
  local finding
  while IFS= read -r finding; do
    grep -qF -- "\`$finding\`" docs/testing/scenarios.md ||
      { say "docs/testing/scenarios.md: no word of $finding"; failed+=(findings); }
  done < <(sed -nE 's/^inline constexpr std::string_view [a-z0-9_]+ = "([a-z-]+)";$/\1/p' \
    checkers/invariants/*.h)

  # This folder is only configured: it has the commands that compile each unit.
  (locked lint && configure lint && build lint build.ninja)
  if (($#)); then
    say "lint: every header and source compiles on its own"
    compiling "$PYTHON" tools/alone.py --build build/lint --jobs "$JOBS" >&2 ||
      failed+=(sources)
  fi

  say "lint: clang-tidy"
  compiling "$PYTHON" tools/tidy.py --build build/lint --jobs "$JOBS" >&2 ||
    failed+=(clang-tidy)

  ((${#failed[@]} == 0)) || { say "lint: FAILED: ${failed[*]}"; exit 1; }
  say "lint: clean"
}
