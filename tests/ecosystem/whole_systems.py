"""Tests the example of a whole system with default options: each mistake, and the correct one."""

import shutil
from pathlib import Path

from applications.mistakes import app

from ecosystem.fixture import expect, prepare

EXAMPLE = Path(__file__).resolve().parents[2] / "examples/systems/tickets"
BROKEN_CHECKS = {
    "dual-write": "each confirmed order is billed",
    "outbox-gap": "each confirmed order is billed",
    "check-then-act": "no seat is sold twice",
    "early-cancel": "only a confirmed order has a seat",
    "early-event": "each confirmed payment is booked",
    "half-done": "each confirmed payment is booked",
}


def tickets(program, folder):
    shutil.copytree(EXAMPLE, folder, dirs_exist_ok=True)
    prepare("go", "build", "-C", folder / "seats", "-buildvcs=false")
    for mistake, check in BROKEN_CHECKS.items():
        result = app(program, folder, "--env", f"MISTAKE={mistake}")
        expect(result.get("failure", {}).get("check") == check, result["text"])
    correct = app(program, folder)
    expect(correct["status"] == 0 and correct["deterministic"], correct["text"])
    return f"all found; the correct one held in {correct['wall_seconds']:.0f} s"
