"""Figures with their goals and with those of Apache Kafka or ZooKeeper beside them, in the two forms that bench/result.h has."""

from dataclasses import asdict, dataclass


@dataclass
class Figure:
    name: str
    value: float
    unit: str
    at_most: float | None = None
    peer: float | None = None
    at_least: float | None = None

    def holds(self):
        return (self.at_most is None or self.value <= self.at_most) and (self.at_least is None or self.value >= self.at_least)

    def to_json(self):
        return {key: value for key, value in asdict(self).items() if value is not None} | {"holds": self.holds()}


def number(value):
    return "" if value is None else f"{value:.0f}" if value >= 100 else f"{value:.3g}"


def table(figures, peer="Apache Kafka"):
    rows = [("figure", "measured", "unit", "goal", peer, "")]
    for figure in figures:
        goal = ", ".join(f"at {end} {number(bound)}" for end, bound in (("least", figure.at_least), ("most", figure.at_most))
                         if bound)
        verdict = "" if figure.holds() else "MISSED"
        rows.append((figure.name, number(figure.value), figure.unit, goal, number(figure.peer), verdict))
    return "\n".join("{:<52} {:>10} {:<12} {:<20} {:>12} {}".format(*row).rstrip() for row in rows)
