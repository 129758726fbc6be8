"""Decides whether a result shows the bug of its row. The blind rows have no --fail-on, so `app`
reports a crash or a hang there only as a warning, which is counted apart from a failure."""

# These are the rules that the warnings would break with --fail-on.
WARNING_RULES = {
    "crash": "program-crashed",
    "hang": "program-hung",
    "standstill": "program-standstill",
}


def has_alarm(row, result):
    failure = result.get("failure", {})
    return failure.get("rule") in row["alarm"] and row.get("cause", "") in failure.get("text", "")


def matching_warnings(row, result):
    return {
        name
        for kind in result.get("faults", {}).values()
        for name in kind["warnings"]
        if WARNING_RULES.get(name) in row["alarm"]
    }


def shows_symptom(row, result):
    return has_alarm(row, result) or bool(matching_warnings(row, result))


def has_ended(result):
    return "failure" in result or (result.get("runs", 0) > 0 and not result["error"])


def outcome_of(row, affected, fixed):
    """Returns "found", "warned" or "missed", or "undecided" while a search is lacking."""
    if not shows_symptom(row, affected):
        return "missed" if has_ended(affected) else "undecided"
    if not has_ended(fixed):
        return "undecided"
    if has_alarm(row, fixed):
        return "missed"
    if has_alarm(row, affected):
        return "found"
    return (
        "warned" if matching_warnings(row, affected) - matching_warnings(row, fixed) else "missed"
    )


def check_witness(row, affected, fixed):
    """Takes the results of `run` with both releases. Returns "valid", or why the scenario is no
    witness."""
    if error := affected["error"] or fixed["error"]:
        return error
    failures = [
        {"failure": {"rule": finding["anomaly"], "text": finding["text"]}}
        for seed in affected["seeds"]
        for finding in seed["findings"]
        if finding["failure"]
    ]
    if not any(has_alarm(row, failure) for failure in failures):
        return "the affected version does not raise the alarm"
    # With `expect` in the scenario, a run that fails has the status 0.
    has_failed = any(finding["failure"] for seed in fixed["seeds"] for finding in seed["findings"])
    if has_failed or fixed["status"] != 0:
        return "the fixed version does not pass"
    return "valid"
