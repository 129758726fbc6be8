"""Compares the growth of each cost with that of its job, and prints the worst row first."""

import math
from dataclasses import asdict, dataclass, field

from bench.breadth.meter import Cost, OverLimit
from bench.breadth.rows import FACTOR, Row

# Smaller costs are mostly noise, so they count as these, or as half of the start-up.
RESOLUTION = Cost(seconds=0.01, megabytes=8, server_seconds=0.01)
# Caches, sorting and a busy machine explain this much more growth than that of the job.
TOLERANCE = 2


@dataclass
class Line:
    """A row, and one of its sizes. The outcomes are costs or errors; None was not measured."""

    row: Row
    size: str | None
    count: int | None  # The usual value of that size.
    usual: Cost | Exception
    grown: Cost | Exception | None
    start_up: Cost | None
    peers: dict[str, tuple[float | None, float | None]] = field(default_factory=dict)

    @property
    def job(self):
        return FACTOR if self.size in self.row.linear.split() else 1

    @property
    def error(self):
        return next((one for one in (self.usual, self.grown) if isinstance(one, Exception)), None)

    def growth(self, quantity):
        """Returns the factor by which a field of Cost grows beyond the start-up."""
        if self.error or self.grown is None:
            return None
        start_up = getattr(self.start_up, quantity)
        floor = max(getattr(RESOLUTION, quantity), start_up / 2)
        usual, grown = (
            max(getattr(cost, quantity) - start_up, floor) for cost in (self.usual, self.grown)
        )
        return grown / usual

    @property
    def excess(self):
        """The largest growth of a quantity, divided by that of the job."""
        if self.error:
            return math.inf
        return max(self.growth(quantity) or 0 for quantity in asdict(RESOLUTION)) / self.job

    @property
    def verdict(self):
        if self.error:
            return "NO END" if isinstance(self.error, OverLimit) else "FAILED"
        return "TOO STEEP" if self.excess > TOLERANCE else "ok"

    def to_json(self):
        costs = {"usual": self.usual, "grown": self.grown}
        return {
            "row": self.row.name,
            "size": self.size,
            "count": self.count,
            "job": "linear" if self.job == FACTOR else "constant",
            **{key: asdict(one) if isinstance(one, Cost) else None for key, one in costs.items()},
            "growth": {quantity: self.growth(quantity) for quantity in asdict(RESOLUTION)},
            "excess": None if self.error else self.excess,
            "verdict": self.verdict,
            "error": self.error and str(self.error),
            "peer_seconds": self.peers,
        }

    def cell(self, quantity, unit):
        values = [
            getattr(cost, quantity) * unit if isinstance(cost, Cost) else None
            for cost in (self.usual, self.grown)
        ]
        growth = self.growth(quantity)
        return pair(values) + (f" x{growth:.1f}" if growth else "") if any(values) else ""

    def cells(self):
        peers = (
            f"{tool} {pair(one and one * 1000 for one in seconds)}"
            for tool, seconds in self.peers.items()
        )
        return (
            self.row.name,
            f"{self.count} {self.size}" if self.size else "",
            f"x{self.job}" if self.size else "",
            self.cell("seconds", 1000),
            self.cell("server_seconds", 1000),
            self.cell("megabytes", 1),
            self.verdict,
            ", ".join(peers),
        )


def pair(values):
    return " > ".join(f"{value:.0f}" for value in values if value is not None)


def worst_first(lines):
    return sorted(lines, key=lambda line: -line.excess)


def columns(rows):
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return "\n".join("  ".join(map(str.ljust, row, widths)).rstrip() for row in rows)


def table(lines):
    head = "row", "size", "job", "command, ms", "servers, ms", "peak, MB", "verdict", "peers, ms"
    errors = {f"{line.row.name}: {line.error}": None for line in lines if line.error}
    return "\n".join([columns([head, *(line.cells() for line in lines)]), "", *errors])
