"""The hunt must go on killing the mutants of a fixed sample. A lost rule or workload fails here."""

import json
import subprocess
import tomllib

import pytest

from support.program import ROOT, dev

pytestmark = [pytest.mark.nightly, pytest.mark.serial]


def test_the_score_of_the_fixed_sample_does_not_fall():
    sample = tomllib.loads((ROOT / "tests/mutation/samples.toml").read_text())["nightly"]
    options = "--only", f"^({'|'.join(sample['killed'])})", "--runs", str(sample["runs"]), "--json"
    result = json.loads(dev("mutants", *options, stdout=subprocess.PIPE).stdout)
    tried = [result["mutants"][name] for name in result["sample"]]
    assert tried and [one for one in tried if one["outcome"] != "killed"] == []
