"""The scenarios that catch the mutants of the area `excuses` accuse no correct broker."""

import pathlib
import tomllib

import pytest

from support.program import faultline

MUTATION = pathlib.Path(__file__).resolve().parents[1] / "mutation"


@pytest.mark.parametrize(
    "mutant", tomllib.loads((MUTATION / "mutants.toml").read_text())["excuses"]
)
def test_the_scenario_of_a_mutant_is_valid_without_it(tmp_path, mutant):
    scenario = MUTATION / "excuses" / f"{mutant}.toml"
    said = faultline("run", scenario, "--jobs=1", "--no-shrink", cwd=tmp_path).stdout
    assert said.startswith("valid")
