"""The ways in which `run` ends."""

from cli.agreement import Case, refused, with_files
from cli.agreement import scenarios as s
from support.program import FAULTLINE


def one(outcome, text, options="", headline="", **more):
    arguments = with_files(f"run s.toml --no-shrink --jobs=1 {options}", s=text)
    return Case(outcome, arguments, headline, **more)


def diverging(request, folder):
    """A property runs outside of the simulation, and changes a file that the broker reads."""
    (folder / "runs").write_text("")
    broker = f"{FAULTLINE} broker --io=epoll --data={{{{data}}}} --listen={{{{name}}}}:9092"
    script = f"sleep $(wc -l < {folder}/runs)e-2; exec {broker}"
    text = s.VALID.replace("1s", "200ms")
    text += f'''property = [{{ command = "echo >> {folder}/runs" }}]
        cluster.program = {{ command = ["sh", "-c", "{script}"], ready.port = 9092 }}'''
    return one("not-deterministic", text, "--twice").arguments(request, folder)


def several(outcome, other, headline=""):
    arguments = with_files("run a.toml b.toml --jobs=1", a=s.VALID, b=other)
    return Case(outcome, arguments, headline, streams=True)


EXPECTS = 'expect.finding = "lost-write"\n'
CASES = {
    "valid": one("passed", s.VALID, headline="valid: ", has_page=True),
    "an accepted lack of checks": one(
        "passed",
        s.UNCHECKED + 'checks.tolerate = ["clients-not-checked"]',
        headline="valid: .*the clients were not checked",
    ),
    "a loss": one("failed", s.LOSING, headline="safety violated: ", has_page=True),
    "a loss beside an accepted lack of checks": one(
        "failed", s.LOSING + 'checks.tolerate = ["clients-not-checked"]'
    ),
    "a missing finding": one("failed", s.VALID + EXPECTS, headline="NOT as expected"),
    "stuck": one("liveness-violated", s.STUCK, has_page=True),
    "two runs differ": Case("not-deterministic", diverging, "not deterministic", has_page=True),
    "stuck before a missing finding": one("liveness-violated", s.STUCK + EXPECTS),
    "a missed fault": one("tested-nothing", s.MISSED, has_page=True),
    "random faults that never come": one("tested-nothing", s.VALID + 'chaos.kill.every = "1h"'),
    "beyond the fault model": one("no-verdict", s.RESTORED, has_page=True),
    "no check of the log": one("no-verdict", s.UNCHECKED, has_page=True),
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
    "a bad input": refused("run absent.toml", "absent.toml: "),
}
