"""Shows on three real processes that a damaged NATS server answers for a stream that it
does not lead.

    examples/servers/with nats python3 examples/servers/nats/false_leader.py

It uses the ports 14220 to 14222 and 16220 to 16222 of the loopback interface.
"""

import collections
import contextlib
import json
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import time

ROUTES = ",".join(f"nats://127.0.0.1:{16220 + number}" for number in range(3))


def start(folder, number):
    settings = folder / f"n{number}.conf"
    settings.write_text(f"""
        server_name: n{number}
        listen: 127.0.0.1:{14220 + number}
        jetstream {{ store_dir: "{folder}/n{number}", sync_interval: always }}
        cluster {{ name: test, listen: 127.0.0.1:{16220 + number}, routes: [{ROUTES}] }}
    """)
    return subprocess.Popen(["nats-server", "-c", settings, "-l", folder / f"n{number}.log"])


def request(number, subject, body=""):
    """Returns the first response that is no error. Retries for a minute."""
    for _ in range(30):
        address = "127.0.0.1", 14220 + number
        with contextlib.suppress(OSError), socket.create_connection(address, 1) as server:
            publish = f"PUB {subject} inbox {len(body)}\r\n{body}\r\n"
            server.sendall(f"CONNECT {{}}\r\nSUB inbox 1\r\n{publish}".encode())
            response = next(line for line in server.makefile() if line.startswith("{"))
            if "error" not in json.loads(response):
                return json.loads(response)
        time.sleep(1)
    sys.exit(f"n{number} has not responded to {subject}")


def write(number):
    last = [request(number, "orders", "an order")["seq"] for _ in range(3)][-1]
    print(last, "messages are acknowledged")


def main(folder, servers):
    servers += [start(folder, number) for number in range(3)]
    stream = {"name": "orders", "subjects": ["orders"], "num_replicas": 3}
    created = request(0, "$JS.API.STREAM.CREATE.orders", json.dumps(stream))
    first = int(created["cluster"]["leader"][1:])
    other = (first + 1) % 3
    write(other)

    print("the first leader stops, loses its metadata, and gets a flipped bit in a Raft snapshot")
    servers[first].terminate()
    servers[first].wait()
    groups = folder / f"n{first}/jetstream/$SYS/_js_"
    shutil.rmtree(groups / "_meta_")
    (snapshot,) = groups.glob("S-*/snapshots/*")
    content = bytearray(snapshot.read_bytes())
    content[20] ^= 1
    snapshot.write_bytes(content)
    write(other)

    # NATS deletes a stream that fails to start on any server within five seconds of its creation.
    time.sleep(5)
    servers[first] = start(folder, first)
    time.sleep(10)  # Long enough for any election, and for a replica to catch up.
    # The true leader responds too, and a client gets only the faster response.
    told = (request(first, "$JS.API.STREAM.INFO.orders") for _ in range(100))
    views = collections.Counter(
        (one["cluster"]["leader"], one["state"]["last_seq"]) for one in told
    )
    for (name, messages), times in views.most_common():
        leader = "this server" if name == f"n{first}" else "another server"
        print(f"its client is told {times} times: {leader} leads, with {messages} messages")
    write(first)


with tempfile.TemporaryDirectory() as temporary:
    running = []
    try:
        main(pathlib.Path(temporary), running)
    finally:
        for process in running:
            process.kill()
            process.wait()
