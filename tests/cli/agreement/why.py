"""The ways in which `why` ends."""

from cli.agreement import Case, refused, with_files
from cli.agreement import scenarios as s

WHY = "why s.toml --jobs=1 --no-shrink"
CASES = {
    "explained": Case("passed", with_files(WHY + " --budget=0s", s=s.LOSING)),
    "nothing fails": Case("failed", with_files(WHY, s=s.VALID), "seed 1: nothing fails"),
    "interrupted": Case("interrupted", with_files(WHY + " --branches=999", s=s.LOSING)),
    "a bad input": refused("why absent.toml", "absent.toml: "),
}
