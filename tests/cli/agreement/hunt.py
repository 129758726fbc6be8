"""The ways in which `hunt` ends."""

from cli.agreement import Case, refused, with_files
from cli.agreement import scenarios as s

HUNT = "hunt --jobs=1 --no-reports --focus=s.toml"
SECOND_FAULT = '}, { at = "0s", kind = "kill", node = "actor", when = "log_truncated" }]'


def hunt(outcome, text, options="--runs=2", headline=""):
    return Case(outcome, with_files(f"{HUNT} {options}", s=text, t=s.MISSED), headline)


CASES = {
    "valid": hunt("passed", s.KILLED, headline="valid: 0 findings in 2 runs"),
    "a loss": hunt("failed", s.LOSING),
    "a missed fault": hunt("tested-nothing", s.MISSED),
    "a fault without an effect": hunt("tested-nothing", s.IDLE_FAULT),
    "one of two faults missed": hunt(
        "tested-nothing",
        s.KILLED.replace('"50ms" }]', '"50ms" ' + SECOND_FAULT),
        headline=r"tested nothing: .*fault\[1\]",
    ),
    "one of two profiles untested": hunt("tested-nothing", s.KILLED, "--runs=4 --focus=t.toml"),
    "a built-in profile without its faults": Case(
        "tested-nothing",
        with_files("hunt --jobs=1 --runs=1 --focus=leaders --set=chaos={} --set=duration=2s"),
    ),
    "a named profile without a run": hunt("tested-nothing", s.KILLED, "--runs=1 --focus=leaders"),
    "no time for a run": hunt("tested-nothing", s.KILLED, "--budget=1ns"),
    "beyond the fault model": hunt("no-verdict", s.RESTORED),
    "a broken property": hunt("no-verdict", s.UNCHECKED_PROPERTY),
    "interrupted": hunt("interrupted", s.KILLED, ""),
    "a bad input": refused("hunt --focus=absent.toml", "--focus absent.toml: "),
}
