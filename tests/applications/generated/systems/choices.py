"""Draws systems of two or three services (service.py). Each has at most one flaw, which breaks a
check by its construction."""

import dataclasses
import json
import random
import sys

# For each flaw, the places in a chain of that length at which it changes the sum of the money or
# loses a transfer. Only the first service handles its requests concurrently.
PLACES = {
    "writes twice": lambda length: range(length - 1),
    "deletes before it sends": lambda length: range(length - 1),
    "ignores a status": lambda length: range(length - 1),
    "sends before its commit": lambda _: [0],
    "skips a gap": lambda _: [0],
    "loses an update": lambda _: [0],
    "repeats work": lambda length: [length - 1],
    "commits its guard first": lambda length: range(1, length),
    "acks first": range,
}
FLAWS = dict.fromkeys(PLACES, ())  # A failed check names no mistake.


@dataclasses.dataclass(frozen=True)
class Choices:
    links: tuple
    flaw: str
    place: int
    retries: int
    pause: int  # Seconds between two attempts.
    sweep: int  # Seconds until a relay looks at its outbox by itself.
    localhost: bool

    def flaws(self):
        return [self.flaw] if self.flaw else []

    def name(self):
        return (
            f"{' '.join(self.links)} retries={self.retries} pause={self.pause} sweep={self.sweep}"
            f"{' localhost' * self.localhost}{f' {self.flaw} in {self.place}' * bool(self.flaw)}"
        )

    def project_file(self):
        last = len(self.links)
        keys = {
            "with": sorted({"postgres", *self.links} - {"http"}),
            "topics": [f"service{n + 1}" for n, link in enumerate(self.links) if link == "kafka"],
            "setup": "schema.sql",
            "reads": "http://service0:8000/transfers",
            "input_template": '{"id": "{{id}}", "account": {{key}}}',
            "concurrency": 3,
            "retries": self.retries,
            'check."money is conserved"': "postgres:select sum(balance) from accounts "
            "having sum(balance) <> 4000",
            'check."each confirmed transfer arrives"': "postgres:{{confirmed}} except "
            f"select id from inbox where service = {last}",
        }
        for index in range(last + 1):
            own = json.dumps(dataclasses.asdict(self))
            keys[f"service.service{index}.command"] = [
                sys.executable,
                "service.py",
                f"{index}",
                own,
            ]
        return "".join(f"{key} = {json.dumps(value)}\n" for key, value in keys.items())

    def arguments(self):
        return ["--file", self.name().replace(" ", "-") + ".toml"]


def draw(chance, is_faulty):
    links = chance.choices(("http", "kafka", "redis"), k=chance.choice((1, 2)))
    flaw = chance.choice(list(PLACES)) if is_faulty else ""
    place = chance.choice(PLACES[flaw](len(links) + 1)) if flaw else 0
    if flaw == "ignores a status":
        links[place] = "http"
    # A caller that repeats its request would make up for the missing commit.
    retries = 0 if flaw == "sends before its commit" else chance.choice((0, 3))
    pause, sweep = chance.choice((2, 15)), chance.choice((10, 120, 1800))
    return Choices(tuple(links), flaw, place, retries, pause, sweep, chance.random() < 0.3)


def sample(seed, count):
    """Two of three systems have a flaw."""
    chance = random.Random(seed)
    return [draw(chance, number % 3 > 0) for number in range(count)]
