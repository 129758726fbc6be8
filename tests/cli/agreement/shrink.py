"""The ways in which `shrink` ends."""

from cli.agreement import Case, refused, with_files
from cli.agreement import scenarios as s

SHRINK = "shrink s.toml --jobs=1 --tries=1"
SMALL = s.LOSING.replace('"1s"', '"200ms"').replace('"900ms"', '"100ms"')
CASES = {
    "shrunk": Case("passed", with_files(SHRINK, s=SMALL)),
    "nothing fails": Case("failed", with_files(SHRINK, s=s.VALID), "seed 1: nothing fails"),
    "no time for a run": Case("no-verdict", with_files(SHRINK + " --budget=1ns", s=s.LONG)),
    "an unwritten scenario": Case("error", with_files(SHRINK + " --out=/dev/full", s=SMALL)),
    "interrupted": Case("interrupted", with_files(SHRINK, s=s.LONG)),
    "a bad input": refused("shrink absent.toml", "absent.toml: "),
}
