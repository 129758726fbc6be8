"""Checks a history of worker.py on stdin: a message whose acknowledgement the server has confirmed
is never delivered again ("Exactly Once Semantics" in NATS's JetStream Model Deep Dive).

Only a pull that began after the confirmation counts, because a delivery may be under way."""

import json
import sys
from collections.abc import Iterable, Iterator


def violations(lines: Iterable[str]) -> Iterator[str]:
    # Faultline numbers the operations in the order of their invocations.
    confirmed_before: dict[str, int] = {}
    for event in map(json.loads, lines):
        for value in event.get("confirmed", ()):
            confirmed_before.setdefault(value, event["op"])
        value = event.get("delivered")
        if value in confirmed_before and confirmed_before[value] <= event["op"]:
            yield (
                f"op {event['op']} received {value}, whose acknowledgement was confirmed "
                f"before op {confirmed_before[value]}"
            )


if __name__ == "__main__":
    for violation in violations(sys.stdin):
        print(violation)
