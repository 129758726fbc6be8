"""Runs the program whose tables become the reference."""

import os
import subprocess
from pathlib import Path


def output_of(program: Path, *words: str | Path, stdin: str = "") -> str:
    own = {name: text for name, text in os.environ.items() if not name.startswith("FAULTLINE")}
    done = subprocess.run(
        [program, *words], input=stdin, capture_output=True, text=True, env=own, check=False
    )
    if done.returncode != 0:
        raise RuntimeError(f"faultline {' '.join(map(str, words))} has failed: {done.stderr}")
    return done.stdout
