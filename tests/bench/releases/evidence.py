"""Decides whether a report shows the cause of a ticket. bugs.toml explains the keys."""

import json
import re

EPISODE = re.compile(r"harness: begins episode (\d+)")


def read(*files):
    return "".join(one.read_text(errors="replace") for one in files if one.exists())


def run_of(report):
    """Returns the profile and the seed of the report in this folder."""
    heading = dict(
        re.findall(r"^(scenario|seed) +(\S+)", read(report / "report.txt"), re.MULTILINE)
    )
    return {"profile": heading["scenario"], "seed": heading["seed"]}


def last_episode(report):
    """Returns the number of the report's last episode, and the events from its beginning on."""
    *_, number, events = ["", "", *EPISODE.split(read(report / "events.txt"))]
    return number, events


def shows(bug, report):
    """Returns whether the report in this folder has all the evidence of the bug."""
    verdict = read(report / "report.txt")
    everything = verdict + read(report / "events.txt", *report.glob("logs/*"))
    # The text has only the first finding of each rule.
    findings = json.loads(read(report / "report.json"))["findings"]
    everything += "".join(f"\n{one['text']}" for one in findings)
    return bool(
        re.search(rf"^verdict .*({bug.get('rule', '')})", verdict, re.MULTILINE)
        and re.search(bug.get("line", ""), everything)
        and ("profile" not in bug or re.search(bug["profile"], run_of(report)["profile"]))
        and ("late" not in bug or f"'{bug['late']}' late" in last_episode(report)[1])
    )


def scenario_for_fixed_release(bug, report):
    """Returns the report's scenario with the other release. That one would draw other threads, so
    the last episode names the thread that the bug needs."""
    text = (report / "scenario.toml").read_text()
    other = text.replace(f"kafka-{bug['faulty']}", f"kafka-{bug['fixed']}")
    assert other != text or "library" in bug  # A library is found through PATH.
    if "late" not in bug:
        return other
    fault = rf'kind = "late_thread"\n(id = .*\n)?turn = {last_episode(report)[0]}\n'
    other, count = re.subn(fault, rf'\g<0>thread = "{bug["late"]}"\n', other)
    assert count > 0
    return other
