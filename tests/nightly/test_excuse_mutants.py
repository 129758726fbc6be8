"""Each mutant of the area `excuses` fails its scenario. verdicts/test_excuse_scenarios.py shows
that the correct broker passes them."""

import tomllib

import pytest

from support.program import ANY_STATUS, ROOT, dev, faultline

pytestmark = [pytest.mark.nightly, pytest.mark.serial]

MUTATION = ROOT / "tests/mutation"
MUTANTS = tomllib.loads((MUTATION / "mutants.toml").read_text())["excuses"]


@pytest.fixture(scope="module")
def program():
    # Without a budget the command builds the mutants, and hunts for none.
    dev("mutants", "written", "--no-tests", "--budget", "0s")
    return ROOT / "build/written-mutants/build/release/cli/faultline"


@pytest.mark.parametrize("mutant", MUTANTS)
def test_a_mutant_fails_its_scenario(program, tmp_path, mutant):
    def outcome(**variables):
        words = "run", MUTATION / "excuses" / f"{mutant}.toml", "--jobs=1", "--no-shrink", "--json"
        options = {"program": (program,), "variables": variables, "cwd": tmp_path}
        return faultline(*words, status=ANY_STATUS, **options).json["conclusion"]["outcome"]

    assert outcome() == "passed"
    assert outcome(FAULTLINE_MUTANT=mutant) in ("failed", "liveness-violated")
