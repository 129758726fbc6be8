"""The verdicts that the ecosystem tests have left, and their table.
`./dev ecosystem --table` prints it."""

import json

from bench.versus.java import KAFKA_VERSION
from ecosystem.catalog import TESTS
from ecosystem.fixture import HOME
from zookeeper.ensemble import ZOOKEEPER_VERSION

SYSTEMS = {
    "faultline": "Faultline",
    "kafka": f"Apache Kafka {KAFKA_VERSION}, ZooKeeper {ZOOKEEPER_VERSION}",
}
PASSED, FAILED, NOT_RUN = "passed", "FAILED", "not run"


def verdict_file(name, system):
    return HOME / system / name / "verdict.json"


def verdict(name, system):
    file = verdict_file(name, system)
    return json.loads(file.read_text()) if file.exists() else {"outcome": NOT_RUN, "evidence": ""}


def table(names):
    def cell(name, system):
        return "{outcome}: {evidence}".format(**verdict(name, system)).removesuffix(": ")

    rows = [["test", "what it checks", *SYSTEMS.values()], ["---"] * (2 + len(SYSTEMS))]
    rows += [
        [name, TESTS[name].checks, *(cell(name, system) for system in SYSTEMS)] for name in names
    ]
    return "\n".join(f"| {' | '.join(row)} |" for row in rows)


if __name__ == "__main__":
    print(table(TESTS))
