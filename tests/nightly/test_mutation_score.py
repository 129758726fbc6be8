"""The hunt must go on killing the mutants of a fixed sample. A lost rule or workload fails here."""

import json
import subprocess
import tomllib

import pytest

from support.program import ROOT, dev

pytestmark = [pytest.mark.nightly, pytest.mark.serial]


@pytest.mark.parametrize("name", ["nightly", "focused"])
def test_the_score_of_the_fixed_sample_does_not_fall(name):
    sample = tomllib.loads((ROOT / "tests/mutation/samples.toml").read_text())[name]
    options = "--only", f"^({'|'.join(sample['killed'])})", "--runs", str(sample["runs"]), "--json"
    if "profile" in sample:
        options += "--focus", sample["profile"]
    result = json.loads(dev("mutants", "--no-tests", *options, stdout=subprocess.PIPE).stdout)
    tried = [result["mutants"][one] for one in result["sample"]]
    assert tried and [one for one in tried if one["outcome"] != "killed"] == []
