"""Tests that every scenario has its expected result for twenty seeds, or for fewer if a seed takes
seconds. With --sample, a scenario gets one seed, or five if it expects a finding. The large ones
get none.

The hunt's profiles and the scenarios of the known bugs have tests of their own.
"""

import pathlib
import subprocess
import sys
import tomllib

program, folder = sys.argv[1], pathlib.Path(sys.argv[2])
LARGE = {
    "hundred-brokers": ["--set", "duration=1s", "--set", "checks.require={}"],
    "thousand-members": [],
    "secure-cluster": ["--seeds", "1..3", "--twice"],
}
files = [
    file
    for file in sorted(folder.rglob("*.toml"))
    if file.parent.name not in ("hunt", "known-bugs") and file.stem not in LARGE
]
assert len(files) >= 50, f"only {len(files)} scenarios in {folder}"
runs = [[*files, "--seeds", "1..20"], *([name, *changes] for name, changes in LARGE.items())]
if "--sample" in sys.argv:
    failing = [file for file in files if "expect" in tomllib.loads(file.read_text())]
    passing = [file for file in files if file not in failing]
    runs = [[*failing, "--seeds", "1..5"], [*passing, "--seed", "1"]]

if any([subprocess.run([program, "run", "--no-shrink", *words]).returncode for words in runs]):
    sys.exit("not all scenarios are as expected")
# This scenario proves something only if its topics do begin below their minimum: a broker without a
# minimum is caught there.
mistaken = [
    program,
    "run",
    "create-while-down",
    "--bug",
    "kafka-0.8",
    "--set",
    "admin[0].every=5ms",
    "--no-shrink",
    "--verbose",
]
reports = (
    subprocess.run([*mistaken, "--seed", str(seed)], capture_output=True, text=True).stdout
    for seed in range(1, 21)
)
if not any("in partition epoch 0," in " ".join(report.split()) for report in reports):
    sys.exit("not as expected: create-while-down with kafka-0.8")
