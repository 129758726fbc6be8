"""The generated programs of timing.go. Each has a flaw that needs a certain timing, or its fix."""

import dataclasses
import json
import random

VARIANTS = {
    "concurrent": "awaits only its last write",
    "lease": "trusts its lease",
    "stop": "stops without a commit",
}
FLAWS = {
    "awaits only its last write": (
        "failed-write-skipped",
        "commit-past-unfinished-work",
        "commit-before-processing",
    ),
    "trusts its lease": ("write-not-idempotent",),
    "stops without a commit": (),
}
PROGRAMS_PER_PAIR = 12


@dataclasses.dataclass(frozen=True)
class Choices:
    variant: str
    faulty: bool
    write: str
    timer_ms: int  # of the lease

    def flaws(self):
        return [VARIANTS[self.variant]] * self.faulty

    def name(self):
        words = [self.variant, "faulty" if self.faulty else "fixed", self.write]
        return " ".join(words) + f" {self.timer_ms / 1000:g}s" * (self.variant == "lease")

    def arguments(self):
        """Returns the arguments of `faultline app`. They choose no fault, moment or wait."""
        idempotent = self.variant == "lease" and not self.faulty
        query = "postgres:select * from " + "unique_" * idempotent + "invoices"
        output = {
            "http": ["--with", "http://payments:8080", "--writes", "payments:POST /charges"],
            "insert": ["--with", "postgres", "--setup", "schema.sql", "--writes", query],
        }
        promise = {
            "lease": ["--instances", "2", "--guarantee", "exactly-once"],
            "stop": ["--fail-on", "stop-duplicates"],
        }
        return [
            *("--reads", "orders", "--input", "long-keys.jsonl", *output[self.write]),
            *promise.get(self.variant, []),
            *("--", "./generated", json.dumps(vars(self) | {"idempotent": idempotent})),
        ]


def mixed_into(programs, seed):
    """Replaces the last two of each twelve programs by a fixed and a faulty one of these."""
    source, mixed = random.Random(f"timing {seed}"), list(programs)
    variants = source.sample(list(VARIANTS), len(VARIANTS))
    for pair in range(len(mixed) // PROGRAMS_PER_PAIR):
        variant = variants[pair % len(variants)]
        write = "insert" if variant == "lease" else source.choice(("http", "insert"))
        timer_ms = source.choice((90_000, 120_000, 180_000))
        end = (pair + 1) * PROGRAMS_PER_PAIR
        mixed[end - 2 : end] = [Choices(variant, one, write, timer_ms) for one in (False, True)]
    return mixed
