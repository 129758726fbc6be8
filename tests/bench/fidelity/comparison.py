"""Compares the real and the simulated results of an experiment, and prints the table of all
experiments."""

from dataclasses import asdict, dataclass
from statistics import median

OUTAGES = {"write_outage": "seconds without writes", "read_outage": "seconds without reads"}


def times_agree(kafka, simulated):
    """Within a quarter of Kafka's time, or within a second."""
    return abs(simulated - kafka) <= max(kafka / 4, 1)


@dataclass
class Comparison:
    name: str
    kafka: list  # an Outcome for each run
    simulated: list

    def metrics(self):
        """Medians of the outages, and the number of runs that lost records."""
        columns, metrics = (self.kafka, self.simulated), {}
        for key in OUTAGES:
            kafka, simulated = (median(getattr(run, key) for run in runs) for runs in columns)
            metrics[key] = {
                "kafka": kafka,
                "simulated": simulated,
                "agree": times_agree(kafka, simulated),
            }
        kafka, simulated = (sum(run.lost > 0 for run in runs) for runs in columns)
        return metrics | {
            "runs_with_loss": {
                "kafka": kafka,
                "simulated": simulated,
                "agree": bool(kafka) == bool(simulated),
            }
        }

    def differences(self):
        return [key for key, metric in self.metrics().items() if not metric["agree"]]

    def to_json(self):
        return asdict(self) | self.metrics()


def table(comparisons):
    heads = "".join(f"{head:>25}" for head in (*OUTAGES.values(), "runs with a loss"))
    lines = [f"{'':<23}{heads}", f"{'experiment':<23}" + f"{'Kafka':>13}{'simulated':>12}" * 3]
    for comparison in comparisons:
        metrics = comparison.metrics()
        cells = [
            f"{metrics[key]['kafka']:>13.1f}{metrics[key]['simulated']:>12.1f}" for key in OUTAGES
        ]
        for column, width in (("kafka", 13), ("simulated", 12)):
            cells.append(
                f"{metrics['runs_with_loss'][column]} of {len(getattr(comparison, column))}".rjust(
                    width
                )
            )
        differences = comparison.differences()
        verdict = f"DIFFER: {', '.join(differences)}" if differences else "agree"
        lines.append(f"{comparison.name:<23}{''.join(cells)}   {verdict}")
    return "\n".join(lines)
