"""Tests the generator of mutants on a small program, without building the servers with it."""

import subprocess
import sys
import tomllib

import pytest

from support.program import ROOT, build_description

sys.path.append(str(ROOT / "tests/mutation"))

import instrumented  # noqa: E402
import operators  # noqa: E402
import recording  # noqa: E402

SOURCE = """
int price(int count) {
  if (count < 0) return 0;
  if (const int odd = count % 2) return odd;
  int sum = 10;  // if (this) is a comment;
  sum += count;
  return sum >= 12 ? sum : 5;
}

int unused(int count) {
  if (count == 7) return 1;
  return 0;
}

int main() { return price(2) + price(3); }
"""
# The exit status, which is 13 without a mutant, and the mark that the run without a mutant leaves.
EXPECTED = {
    "guard: count < 0": (13, "reached"),
    "true: count < 0": (0, "different"),
    "boundary: if (count [<] 0) return 0;": (13, "reached"),
    "guard: const int odd = count % 2": (25, "different"),
    "dropped: sum += count;": (6, "different"),
    "boundary: return sum [>=] 12 ? sum : 5;": (6, "different"),
    "guard: count == 7": (13, None),
    "true: count == 7": (13, None),
}


def test_one_run_tells_which_mutants_would_change_it(folder):
    numbers = {one: n for n, one in enumerate(operators.mutants_of("a.cc", SOURCE), 1)}
    (folder / "a.cc").write_text(operators.with_mutants(SOURCE, numbers))
    options = "-std=c++23", "-include", ROOT / "tests/mutation/sites.h"
    subprocess.run([build_description()["compiler"], *options, "a.cc"], check=True)
    (folder / "marks").touch()
    assert subprocess.call("./a.out", env={"FAULTLINE_MUTANT_MARKS": "marks"}) == 13
    [(_, marks, _)] = recording.entries(folder / "marks")
    assert subprocess.call("./a.out", env={"FAULTLINE_MUTANT": "4fd2f56e"}) == 2

    assert EXPECTED == {
        f"{one.operator}: {one.code}": (
            subprocess.call("./a.out", env={"FAULTLINE_MUTANT": str(n)}),
            "different" if marks[n] & recording.DIFFERENT else "reached" if marks[n] else None,
        )
        for one, n in numbers.items()
    }


@pytest.mark.needs("git")
@pytest.mark.skipif(not (ROOT / ".git").exists(), reason="git lists the sources of a clone")
def test_the_servers_can_be_mutated_and_still_have_the_nightly_sample():
    numbers = instrumented.all_mutants()
    for path, text in instrumented.mutated_sources(numbers).items():
        if path != instrumented.RUNNER:
            assert text.count("\n") == (ROOT / path).read_text().count("\n"), path

    sample = tomllib.loads((ROOT / "tests/mutation/samples.toml").read_text())["nightly"]["killed"]
    gone = set(sample) - {one.name for one in numbers}
    assert len(gone) <= len(sample) // 4, "their code has changed: replace them in samples.toml"
