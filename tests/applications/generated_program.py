"""Tests a fixed sample of the generated programs, and fails unless each verdict is right and no
cause is false. usage: generated_program.py FAULTLINE BROKER:COUNT..."""

import shutil
import sys

from generated import runner

SKIPPED = 77

if not shutil.which("go"):
    print("skipped: the generated programs need Go 1.25 or later")
    sys.exit(SKIPPED)

status = 0
for part in sys.argv[2:]:
    broker, count = part.split(":")
    status |= runner.main(
        ["--program", sys.argv[1], "--broker", broker, "--count", count, "--misses", "0"]
    )
sys.exit(status)
