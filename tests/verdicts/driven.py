"""Sends a fixed list of steps to `faultline drive`, and compares their outcomes."""

import json

from support.program import faultline


def step(do, expect="done", **keys):
    """`expect` is the outcome, "refused", or None for any outcome."""
    return expect, {"do": do, **keys}


def drive(scenario, steps, *options, seed=1, bugs=(), status=0):
    """Returns the response to each step, and the end of the run."""
    start = {"scenario": scenario, "seed": seed, "bugs": list(bugs)}
    requests = [{"start": start}, *({"step": keys} for _, keys in steps), {"finish": {}}]
    lines = "".join(json.dumps(request) + "\n" for request in requests)
    said = faultline("drive", *options, input=lines).stdout
    started, *responses, last = map(json.loads, said.splitlines())
    assert "started" in started, started

    for (expect, keys), response in zip(steps, responses, strict=True):
        outcome = response.get("outcome", "refused")
        assert outcome == expect or (expect is None and outcome != "refused"), (keys, response)
    assert status in (None, last["finished"]["status"]), last["finished"]["text"]
    return responses, last["finished"]
