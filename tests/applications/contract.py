"""What `faultline app` must do with each server: it finds an early ack and names it, its report
replays, and the correct program holds."""

import pathlib
import subprocess
import sys

from applications import mistakes

WORKER = pathlib.Path(__file__).resolve().with_name("contract_worker.py")
ECHO = """[[program]]
name = "echo"
role = "server"
protocol = "tcp"
ready.port = 7000
command = ["%s", "-c", '''
import socketserver
class Echo(socketserver.BaseRequestHandler):
    def handle(self):
        while data := self.request.recv(100):
            self.request.sendall(data)
socketserver.ThreadingTCPServer(("", 7000), Echo).serve_forever()''']
"""


def of_store(server, output, *more):
    return (
        "--with",
        server,
        "--reads",
        "in",
        "--writes",
        output,
        *more,
    ), "commit-before-processing"


def of_database(name):
    table = f"{name}:create table orders (reference text)"
    return of_store(name, f"{name}:select reference from orders", "--setup", table)


def of_queues(name):
    return ("--with", name, "--reads", f"{name}:in", "--writes", f"{name}:out"), f"{name}-early-ack"


# Each row has the options of the test, and the mistake of the faulty program.
CONTRACTS = {
    "kafka": (("--reads", "in", "--writes", "out"), "no-flush"),
    "rabbitmq": of_queues("rabbitmq"),
    "redis": of_queues("redis"),
    "nats": of_queues("nats"),
    "postgres": of_database("postgres"),
    "mariadb": of_database("mariadb"),
    "http": of_store("http://pay:80", "pay:POST /orders"),
    "s3": of_store("s3://minio/archive", "s3:archive/"),
    "opensearch": of_store("opensearch", "opensearch:orders"),
    "mongodb": of_store("mongodb", "mongodb:shop.orders"),
    "schema-registry": of_store("schema-registry", "-"),
    "zookeeper": of_store("zookeeper", "-"),
    "tcp": of_store("echo.toml", "-"),
}


def check(program, folder, server, python=sys.executable):
    """Returns how the contract is broken, or an empty text."""
    options, mistake = CONTRACTS[server]
    (folder / "echo.toml").write_text(ECHO % python)
    options += ("--input-template", '{"id": "{{id}}"}', "--records", 24, "--settle", "1m")
    worker = ("--", python, WORKER, server)

    faulty = mistakes.app(program, folder, *options, "--faults", "kill", *worker, "faulty")
    if faulty.get("failure", {}).get("mistake") != mistake:
        return faulty["text"]
    replay = [program, "run", faulty["failure"]["report"], "--allow-commands"]
    replayed = subprocess.run(replay, cwd=folder, capture_output=True, text=True, timeout=900)
    if "this run matches the report" not in replayed.stdout:
        return replayed.stdout + replayed.stderr

    faults = "kill,broker-down" if server == "kafka" else "kill,server-down"
    correct = mistakes.app(program, folder, *options, "--faults", faults, "--runs", 4, *worker)
    return "" if mistakes.found_no_failure(correct) else correct["text"]
