"""The ways in which `run` ends."""

from cli.agreement import Case, with_files
from cli.agreement import scenarios as s


def one(outcome, text, options="", headline=""):
    return Case(outcome, with_files(f"run s.toml --no-shrink --jobs=1 {options}", s=text), headline)


def several(outcome, other, headline=""):
    arguments = with_files("run a.toml b.toml --jobs=1", a=s.VALID, b=other)
    return Case(outcome, arguments, headline, streams=True)


EXPECTS = 'expect.finding = "lost-write"\n'
CASES = {
    "valid": one("passed", s.VALID, headline="valid: "),
    "an accepted lack of checks": one(
        "passed",
        s.UNCHECKED + 'checks.tolerate = ["clients-not-checked"]',
        headline="valid: .*the clients were not checked",
    ),
    "a loss": one("failed", s.LOSING, headline="safety violated: "),
    "a loss beside an accepted lack of checks": one(
        "failed", s.LOSING + 'checks.tolerate = ["clients-not-checked"]'
    ),
    "a missing finding": one("failed", s.VALID + EXPECTS, headline="NOT as expected"),
    "stuck": one("liveness-violated", s.STUCK),
    "stuck before a missing finding": one("liveness-violated", s.STUCK + EXPECTS),
    "a missed fault": one("tested-nothing", s.MISSED),
    "random faults that never come": one("tested-nothing", s.VALID + 'chaos.kill.every = "1h"'),
    "beyond the fault model": one("no-verdict", s.RESTORED),
    "no check of the log": one("no-verdict", s.UNCHECKED),
    "a broken property beside an accepted lack of checks": one(
        "no-verdict", s.UNCHECKED_PROPERTY + 'checks.tolerate = ["clients-not-checked"]'
    ),
    "an unwritten history": one("error", s.VALID, "--history=/dev/full", "error: --history"),
    "an unwritten trace": one("error", s.VALID, "--trace=/dev/full", "error: --trace"),
    "one seed interrupted": one("interrupted", s.LONG),
    "seeds interrupted": one("interrupted", s.VALID, "--seeds=1000000"),
    "several": several("passed", s.KILLED, "2 of 2 scenarios"),
    "several with a loss": several("failed", s.LOSING, "1 of 2 scenarios"),
    "several without a verdict": several("no-verdict", s.RESTORED),
    "several interrupted": several("interrupted", s.LONG),
}
