"""A property for Faultline: no offset is acknowledged for two different records.

It reads a history from stdin, and prints a line for each violation. The format of the history is in
docs/reference/history-format.md. "op N" makes the report point at that operation.
"""

import json
import sys

first = {}  # For each partition and offset: the record, and the operation that sent it.
for line in sys.stdin:
    event = json.loads(line)
    if event.get("f") != "send" or event["type"] != "ok":
        continue
    for partition, offset, record, *_ in event.get("value", []):
        other, other_op = first.setdefault((partition, offset), (record, event["op"]))
        if offset is not None and other != record:
            print(f"op {other_op} and op {event['op']} both got offset {offset} of {partition}")
