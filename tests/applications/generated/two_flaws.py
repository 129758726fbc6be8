"""Draws Kafka programs with two flaws at once, each of which can be fixed without the other."""

import dataclasses
import random

from .choices import FLAWS, Choices, attempts

# The flaws that the traffic shows, each with the change that its fix asks for.
CURES = {
    "starts at the end": {"start": "earliest"},
    "commits unfinished work": {"commit": "after"},
    "commits early on a timer": {"commit": "after"},
    "drops failed writes": {"errors": "exit"},
    "drops refused writes": {"errors": "exit"},
    "drops a batch": {"bad": "skip"},
    "repeats work": {"idempotent": True},
}


def cured(choices, flaw):
    return dataclasses.replace(choices, **CURES[flaw])


def has_just(choices, flaws):
    return choices.is_possible() and set(choices.flaws()) == flaws


def draw(source):
    while True:
        one, other = source.sample(list(CURES), 2)
        # The name of a mistake must tell which of the two it is.
        if set(FLAWS[one]) & set(FLAWS[other]):
            continue
        for choices in attempts(source):
            if (
                has_just(choices, {one, other})
                and has_just(cured(choices, one), {other})
                and has_just(cured(choices, other), {one})
            ):
                return choices


def mixed_into(programs, seed, count):
    """Replaces that many of the faulty programs."""
    source, mixed = random.Random(f"two flaws {seed}"), list(programs)
    faulty = [at for at, one in enumerate(mixed) if isinstance(one, Choices) and one.flaws()]
    if count > len(faulty):
        raise SystemExit(f"--two-flaws: at most {len(faulty)} of these programs can have two")
    for at in faulty[:count]:
        mixed[at] = draw(source)
    return mixed
