"""Adds words to the journal, or reads them once, and prints what it does for Faultline's checker.

python3 client.py HOST add|read
"""

import json
import socket
import sys
import time
import uuid


def tell(kind, operation, value=None):
    print(json.dumps({"type": kind, "f": operation, "value": value}), flush=True)


def ask(line):
    with socket.create_connection((sys.argv[1], 7000), timeout=1) as server:
        server.sendall(line.encode() + b"\n")
        response = server.makefile().readline()
    if not response.endswith("\n"):
        raise ConnectionError("no response")
    return response.split()


if sys.argv[2] == "read":
    tell("invoke", "read")
    tell("ok", "read", ask("read"))

while sys.argv[2] == "add":
    word = uuid.uuid4().hex[:8]
    tell("invoke", "add", word)
    try:
        ask("add " + word)
        tell("ok", "add", word)
    except OSError:
        tell("info", "add", word)  # the server may have stored it
    time.sleep(0.1)
