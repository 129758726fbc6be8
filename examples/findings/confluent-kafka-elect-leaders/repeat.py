"""Shows that elect_leaders() rejects both of its timeouts. The call
fails before it sends anything, so a socket that never answers stands for the broker."""

import socket
import time

from confluent_kafka import ElectionType, version
from confluent_kafka.admin import AdminClient

with socket.create_server(("127.0.0.1", 0)) as silent:
    servers = f"127.0.0.1:{silent.getsockname()[1]}"
    admin = AdminClient({"bootstrap.servers": servers, "socket.timeout.ms": 5000, "log_level": 0})
    print("confluent-kafka", version())
    for options in ({"request_timeout": 1}, {"operation_timeout": 1}, {}):
        began = time.monotonic()
        try:
            outcome = admin.elect_leaders(ElectionType.PREFERRED, None, **options).exception()
        except (SystemError, TypeError) as error:
            outcome = error
        print(f"{options}: after {time.monotonic() - began:.0f} s, {outcome!r}")
