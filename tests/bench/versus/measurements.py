"""Prints measurements in the two formats of bench/result.h, beside their goals and the values of
Apache Kafka or ZooKeeper."""

from dataclasses import asdict, dataclass


@dataclass
class Measurement:
    name: str
    value: float
    unit: str
    at_most: float | None = None
    peer: float | None = None
    at_least: float | None = None

    def holds(self):
        return (self.at_most is None or self.value <= self.at_most) and (
            self.at_least is None or self.value >= self.at_least
        )

    def to_json(self):
        return {key: value for key, value in asdict(self).items() if value is not None} | {
            "holds": self.holds()
        }


def number(value):
    return "" if value is None else f"{value:.0f}" if value >= 100 else f"{value:.3g}"


def table(measurements, peer="Apache Kafka"):
    rows = [("measurement", "measured", "unit", "goal", peer, "")]
    for measurement in measurements:
        goal = ", ".join(
            f"at {end} {number(bound)}"
            for end, bound in (("least", measurement.at_least), ("most", measurement.at_most))
            if bound
        )
        verdict = "" if measurement.holds() else "MISSED"
        rows.append(
            (
                measurement.name,
                number(measurement.value),
                measurement.unit,
                goal,
                number(measurement.peer),
                verdict,
            )
        )
    return "\n".join("{:<52} {:>10} {:<12} {:<20} {:>12} {}".format(*row).rstrip() for row in rows)
