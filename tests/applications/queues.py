"""Lists the examples of examples/queues, with what `faultline app` must find in the faulty version
of each."""

import dataclasses
import pathlib
import shutil
import subprocess

EXAMPLES = pathlib.Path(__file__).resolve().parents[2] / "examples/queues"
INVOICES = ("--with", "postgres", "--setup", "schema.sql")
INVOICES += ("--writes", "postgres:select * from invoices")
VENV = (("python3", "-m", "venv", "venv"), ("venv/bin/pip", "install", "-qr", "requirements.txt"))


@dataclasses.dataclass
class Example:
    folder: str
    build: tuple  # its commands
    fixed: tuple  # the arguments of `app`
    faulty: tuple
    mistake: str

    def build_in(self, folder):
        shutil.copytree(EXAMPLES / self.folder, folder, dirs_exist_ok=True)
        for command in self.build:
            subprocess.run(command, cwd=folder, check=True, capture_output=True)


def celery(server, module, script):
    return (
        *("--with", server, "--reads", f"{server}:celery", *INVOICES),
        *("--enqueue", f"venv/bin/python {script}"),
        *("--", "venv/bin/celery", "-A", module, "worker", "--concurrency", "2"),
    )


FAULTY = ("--env", "FAULTY=1")
BULLMQ = ("--with", "redis", "--reads", "redis:bull:charges", "--enqueue", "node enqueue.js")
BULLMQ += ("--with", "http://payments:8080", "--writes", "payments:POST /charges")
BULLMQ += ("--", "node", "worker.js")
SPRING = ("--with", "rabbitmq", "--reads", "rabbitmq:orders", *INVOICES)
SPRING += ("--", "java", "-jar", "target/billing.jar")
JETSTREAM = ("--with", "nats", "--reads", "nats:orders.new", "--writes", "nats:invoices.new")
JETSTREAM += ("--", "./billing")

QUEUE_EXAMPLES = {
    "celery-rabbitmq": Example(
        "celery",
        VENV,
        celery("rabbitmq", "tasks", "enqueue.py"),
        FAULTY + celery("rabbitmq", "tasks", "enqueue.py"),
        "rabbitmq-early-ack",
    ),
    "celery-redis": Example(
        "celery",
        VENV,
        celery("redis", "swept", "swept.py"),
        # It has late acks, so only the gap after BRPOP can lose a task.
        celery("redis", "tasks", "enqueue.py"),
        "redis-no-ack",
    ),
    "bullmq": Example(
        "bullmq",
        (("npm", "install", "--ignore-scripts", "--no-audit"),),
        BULLMQ,
        FAULTY + BULLMQ,
        "job-not-retried",
    ),
    "spring-amqp": Example(
        "spring-amqp",
        (("mvn", "--batch-mode", "--quiet", "package"),),
        SPRING,
        (*SPRING, "--spring.profiles.active=faulty"),
        "rabbitmq-auto-ack",
    ),
    "jetstream": Example(
        "jetstream",
        (("go", "mod", "tidy"), ("go", "build", "-buildvcs=false")),
        JETSTREAM,
        FAULTY + JETSTREAM,
        "nats-early-ack",
    ),
}
