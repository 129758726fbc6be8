"""The ways in which `conformance` ends."""

import json

from cli.agreement import Case, refused, with_files
from support.program import FAULTLINE

BROKER = [str(FAULTLINE), "broker", "--io=epoll", "--data={{data}}", "--listen={{name}}:9092"]


def case(outcome, only, headline="", command=BROKER, **more):
    text = f"""like = "kafka-4"
        topic = [{{ name = "orders" }}]
        producer = [{{ name = "writer" }}]
        cluster.program = {{ command = {json.dumps(command)}, ready.port = 9092 }}"""
    arguments = with_files(f"conformance b.toml {only}", b=text)
    return Case(outcome, arguments, headline, streams=True, **more)


CASES = {
    "passed": case("passed", "--only=test_offsets", "1 test: 1 passed"),
    "a wrong response": case(
        "failed", "--only=topics", ".* FAILED", [*BROKER, "--set=delete.topic.enable=false"]
    ),
    "all tests are skipped": case("no-verdict", "--only=acls", "no verdict: no test has run"),
    "no start": case("no-verdict", "--only=topics", "no verdict: ", ["/bin/false"]),
    "interrupted": case("interrupted", "", interrupt_when="passed"),
    "a bad input": refused("conformance absent.toml", "absent.toml: "),
}
