"""Every scenario over twenty seeds (a hundred brokers: for one second of one; a thousand members: one): each is as expected."""

import pathlib
import subprocess
import sys

program, folder = sys.argv[1], pathlib.Path(sys.argv[2])
files = sorted(folder.glob("*.toml"))
assert len(files) >= 13, f"only {len(files)} scenarios in {folder}"
failed = []
for file in files:
    large = file.stem == "hundred-brokers"
    seeds = ["1", "--set", "duration=1s", "--set", "checks.require={}"] if large else ["1..20"]
    if file.stem == "thousand-members":
        seeds = ["1"]
    ran = subprocess.run([program, "run", str(file), "--no-shrink", "--seeds", *seeds], capture_output=True, text=True)
    last = [line for line in ran.stdout.splitlines() if "expected" in line]
    print(f"{file.stem}: {last[-1] if last else 'exit status ' + str(ran.returncode)}", flush=True)
    if ran.returncode != 0:
        print(ran.stdout + ran.stderr)
        failed.append(file.stem)
# This scenario proves something only if its topics do begin below their minimum: a broker without a minimum is caught there.
mistaken = [program, "run", str(folder / "create-while-down.toml"), "--bug", "kafka-0.8", "--set", "admin[0].every=5ms"]
reports = (subprocess.run([*mistaken, "--no-shrink", "--seed", str(seed)], capture_output=True, text=True).stdout for seed in range(1, 21))
if not any("in partition epoch 0," in " ".join(report.split()) for report in reports):
    failed.append("create-while-down with kafka-0.8")
if failed:
    sys.exit("not as expected: " + ", ".join(failed))
