"""Lists the examples of examples/services, with what `faultline app` must find in the faulty
version of each."""

import dataclasses
import pathlib
import shutil

EXAMPLES = pathlib.Path(__file__).resolve().parents[2] / "examples/services"
POSTGRES = ("--with", "postgres", "--setup", "schema.sql")
EXACTLY_ONCE = ("--guarantee", "exactly-once")


@dataclasses.dataclass
class Service:
    options: tuple
    command: tuple
    mistake: str
    faulty: str = "--faulty"


SERVICES = {
    "spring-postgres": Service(
        (
            *POSTGRES,
            "--reads",
            "orders",
            "--writes",
            "postgres:select * from invoices",
            *EXACTLY_ONCE,
        ),
        ("java", "-jar", "target/billing.jar"),
        "commit-before-processing",
        "--faulty=true",
    ),
    "outbox": Service(
        (
            *POSTGRES,
            "--reads",
            "http://localhost:8080/orders",
            "--writes",
            "postgres:select * from orders",
            "--writes",
            "events",
        ),
        ("python3", "shop.py"),
        "dual-write",
    ),
    "payments": Service(
        (
            "--with",
            "http://payments:8080",
            "--reads",
            "orders",
            "--writes",
            "payments:POST /charges",
            *EXACTLY_ONCE,
        ),
        ("python3", "charge.py"),
        "no-idempotency-key",
    ),
    "avro": Service(
        (
            "--with",
            "schema-registry",
            "--setup",
            "orders-value.avsc",
            "--input",
            "orders.jsonl",
            "--reads",
            "orders",
            "--writes",
            "invoices",
            "--dead-letter",
            "rejected",
        ),
        ("python3", "billing.py"),
        "no-flush",
    ),
    "chain": Service(
        (
            "--file",
            "faultline.toml",
            "--name",
            "ledger",
            "--reads",
            "priced",
            "--writes",
            "postgres:select order_id, cents from ledger",
            *EXACTLY_ONCE,
        ),
        ("python3", "ledger.py"),
        "duplicate-input",
    ),
}


def copy_to(folder, name):
    shutil.copytree(EXAMPLES / name, folder, dirs_exist_ok=True)
    return SERVICES[name]
