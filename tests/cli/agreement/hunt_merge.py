"""The ways in which `hunt merge` ends."""

import json

from cli.agreement import Case, refused
from cli.agreement import scenarios as s
from support.program import ANY_STATUS, faultline


def merge(outcome, *profiles, count=2, changes=None, headline=""):
    """Merges a shard for each profile, out of `count`. `changes` go into the last tally."""

    def arguments(_request, folder):
        shards = [f"hunt-{index + 1}" for index in range(len(profiles))]
        for index, text in enumerate(profiles):
            (folder / "s.toml").write_text(text)
            words = ["hunt", "--jobs=1", "--runs=1", "--no-reports", "--focus=s.toml"]
            faultline(*words, f"--shard={index + 1}/{count}", status=ANY_STATUS, cwd=folder)
        tally = folder / shards[-1] / "hunt.json"
        tally.write_text(json.dumps(json.loads(tally.read_text()) | (changes or {})))
        return ["hunt", "merge", *shards]

    return Case(outcome, arguments, headline)


CASES = {
    "valid": merge("passed", s.KILLED, s.KILLED),
    "a fault that only one shard missed": merge(
        "passed", s.KILLED, s.KILLED, changes={"untested": ["s: fault[0] had no effect"]}
    ),
    "a loss": merge("failed", s.KILLED, s.LOSING),
    "a shard without a fault": merge("tested-nothing", s.KILLED, s.MISSED),
    "a missing shard": merge("no-verdict", s.KILLED, headline=".*lacks 1 shard"),
    "an unfinished shard": merge("no-verdict", s.KILLED, s.KILLED, changes={"finished": False}),
    "a bad input": refused("hunt merge absent", "absent/hunt.json: "),
}
