"""Shared code of the database clients. The clients add words to a set or read it, and print their
operations for the checker "set"."""

import json
import sys
import time
import uuid


def tell(kind, operation, value=None):
    print(json.dumps({"type": kind, "f": operation, "value": value}), flush=True)


def main(connect, add, read, errors):
    """The arguments of the program are the hosts, with commas between them, and "add" or "read".
    `add` and `read` get what `connect` has returned for a host. After one of `errors` the client
    tries the next host."""
    hosts, operation = sys.argv[1].split(","), sys.argv[2]
    connection = None
    while True:
        word = uuid.uuid4().hex[:8] if operation == "add" else None
        tell("invoke", operation, word)
        try:
            connection = connection or connect(hosts[0])
            if operation == "read":
                return tell("ok", "read", read(connection))
            add(connection, word)
            tell("ok", "add", word)
        except errors:
            tell("info", operation, word)  # The server may have stored the word.
            connection, hosts = None, hosts[1:] + hosts[:1]
        time.sleep(0.1)
