"""Runs the same faults on processes of Apache Kafka and on the simulator's profile "kafka-4".
docs/concepts/fidelity.md describes the method.

The runs on Kafka are kept in build/fidelity: a second call goes on where the first one ended, or
only simulates.
The exit status is 0 if all metrics agree, 1 if one differs, and 5 if a run could not be made.
"""

import argparse
import json
import os
import signal
import subprocess
import sys

from bench.fidelity import kafka_column
from bench.fidelity.comparison import Comparison, table
from bench.fidelity.experiments import all_experiments
from bench.fidelity.simulated import simulate
from bench.versus.clusters import Failed
from bench.versus.java import NoJava

INTERNAL_ERROR = 5  # as of faultline_bench


def parse_options(names):
    parser = argparse.ArgumentParser(prog="./dev bench fidelity", description=__doc__)
    parser.add_argument(
        "names", nargs="*", metavar="NAME", help=f"the experiments (all): {', '.join(names)}"
    )
    parser.add_argument(
        "--program",
        type=os.path.abspath,
        default="build/release/cli/faultline",
        help="the build to measure",
    )
    parser.add_argument("--runs", type=int, default=5, help="of each experiment, on each side (5)")
    parser.add_argument(
        "--again", action="store_true", help="forget the runs on Kafka that were kept"
    )
    parser.add_argument(
        "--record",
        action="store_true",
        help="write Kafka's column to tests/bench/fidelity/kafka.json",
    )
    parser.add_argument(
        "--recorded",
        action="store_true",
        help="take Kafka's column from that file; this needs no Java",
    )
    parser.add_argument(
        "--json", action="store_true", help="print the metrics and all runs as JSON"
    )
    options = parser.parse_args()
    if unknown := set(options.names) - set(names):
        parser.error(
            f"no experiment is named {', '.join(sorted(unknown))}; there are {', '.join(names)}"
        )
    if options.runs < 1:
        parser.error("--runs must be at least 1")
    if options.recorded and (options.again or options.record):
        parser.error(
            "--recorded measures nothing, so it cannot be combined with --again or --record"
        )
    return options


def main():
    options = parse_options([each.name for each in all_experiments()])
    experiments = [
        each for each in all_experiments() if each.name in options.names or not options.names
    ]
    # The simulated column comes first, because it shows a mistake in a scenario within seconds.
    simulated = {each.name: simulate(options.program, each, options.runs) for each in experiments}
    if options.again:
        kafka_column.forget(experiments)
    if options.recorded:
        kafka = kafka_column.recorded(experiments)
    else:
        kafka = kafka_column.measure(options.program, experiments, options.runs)
    if options.record:
        kafka_column.record(experiments, kafka)
    comparisons = [Comparison(name, kafka[name], runs) for name, runs in simulated.items()]
    agreeing = sum(not each.differences() for each in comparisons)
    if options.json:
        print(
            json.dumps(
                {
                    "agree": agreeing == len(comparisons),
                    "experiments": [each.to_json() for each in comparisons],
                }
            )
        )
    else:
        print(
            f"{agreeing} of {len(comparisons)} experiments agree: Apache Kafka and like = "
            f'"kafka-4"\n\n{table(comparisons)}\n'
        )
        print(
            "Times are medians. They agree within a quarter or a second; a loss occurs in some "
            "run of both, or of neither."
        )
    return agreeing < len(comparisons)


if __name__ == "__main__":
    for ending in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        # unwinds, so that no broker is left behind
        signal.signal(ending, lambda number, _: sys.exit(128 + number))
    try:
        sys.exit(int(main()))
    except (Failed, NoJava, subprocess.TimeoutExpired) as failure:
        print(f"bench: {failure}", file=sys.stderr)
        sys.exit(INTERNAL_ERROR)
