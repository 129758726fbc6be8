"""Tests that `faultline init` drafts a working `enqueue` for each task queue that it knows."""

import subprocess

from applications.queues import QUEUE_EXAMPLES

from ecosystem.fixture import expect, prepare

RQ_JOB = """import urllib.request
def charge(order, cents):
    urllib.request.urlopen("http://payments:8080/charges", f"{order} {int(cents)}".encode())
def submit(queue):
    queue.enqueue(charge, "order-1", 5)
"""
BULL_WORKER = """new (require("bull"))("mails").process(
  (job) => fetch("http://mail:8080/send", { method: "POST", body: job.data.id }));
"""


def drafted_commands(program, folder):
    QUEUE_EXAMPLES["celery-redis"].build_in(folder / "python")
    prepare(folder / "python/venv/bin/pip", "install", "-q", "rq")
    (folder / "python/swept.py").unlink()
    (folder / "python/jobs.py").write_text(RQ_JOB)
    QUEUE_EXAMPLES["bullmq"].build_in(folder / "bullmq")
    prepare("npm", "install", "--ignore-scripts", "--prefix", folder / "bull", "bull")
    (folder / "bull/worker.js").write_text(BULL_WORKER)

    for name, command, queue in (
        ("bullmq", "node worker.js", "bull:charges"),
        ("bull", "node worker.js", "bull:mails"),
        ("python", "venv/bin/rq worker", "rq:queue:default"),
        ("python", "venv/bin/celery -A tasks worker --concurrency 1", "celery"),
    ):
        servers = ["--with", "redis", *(["--with", "postgres"] if queue == "celery" else [])]
        words = [program, "init", "--print", *servers, "--", *command.split()]
        ran = subprocess.run(words, cwd=folder / name, capture_output=True, text=True)
        expect(ran.returncode == 0 and f'"redis:{queue}"' in ran.stdout, ran.stdout + ran.stderr)
    return "four workers got their tasks"
