"""A fault of a program counts only if it has met a request or a lookup."""

import json

import pytest

from applications.case import PYTHON
from support.program import ANY_STATUS, faultline

pytestmark = pytest.mark.ci

# It sends a record and looks a name up five times a second, but rests from 4 s to 10 s.
WRITER = """
import socket, time
from confluent_kafka import KafkaException, Producer
producer = Producer({"bootstrap.servers": "broker-0:9092"})
def confirm(error, record):
    if not error: print("confirmed", record.value().decode(), flush=True)
began = time.monotonic()
for number in range(10**6):
    try:
        socket.gethostbyname("broker-0")
        producer.produce("out", str(number), partition=1, on_delivery=confirm)
    except (socket.gaierror, KafkaException):
        pass
    producer.flush(5)
    time.sleep(6 if 4 < time.monotonic() - began < 9 else 0.2)
"""
LASTING = {
    "throttle": 'latency = "7ms"',
    "no_leader": "",
    "missing_topic": "",
    "missing_partition": "",
    "unresolved_names": "",
    "lasting_error": 'error = "NOT_ENOUGH_REPLICAS"',
}


def idle_faults(folder, faults):
    """`faults` has the time, the kind and the other keys of each."""
    text = (
        'duration = "20s"\ntopic = [{ name = "out", partitions = 2 }]\n[[program]]\nname = "w"\n'
        f"command = {json.dumps([PYTHON, '-c', WRITER])}\n"
        'writes = ["out"]\nconfirms = "confirmed"\n'
    )
    for at, kind, keys in faults:
        text += f'[[fault]]\nat = "{at}s"\nnode = "w-0"\nkind = "{kind}"\n{keys}\n'
    (folder / "s.toml").write_text(text)
    ran = faultline("run", "s.toml", "--json", "--no-shrink", status=ANY_STATUS)
    assert ran.returncode in (0, 1), ran.text
    idle = [text for text in ran.json["warnings"] if "had no effect" in text]
    assert ran.json["conclusion"]["outcome"] == ("tested-nothing" if idle else "passed"), ran.text
    return [kind for _, kind, _ in faults if any(f"({kind} at" in text for text in idle)]


def test_a_lasting_fault_of_a_resting_program_has_tested_nothing(folder):
    faults = [(7, kind, f'for = "500ms"\n{keys}') for kind, keys in LASTING.items()]
    assert idle_faults(folder, faults) == list(LASTING)


def test_a_lasting_fault_of_a_busy_program_counts(folder):
    faults = [
        (12 + number, kind, f'for = "500ms"\n{keys}')
        for number, (kind, keys) in enumerate(LASTING.items())
    ]
    assert idle_faults(folder, faults) == []
