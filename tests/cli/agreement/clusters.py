"""Real brokers for the cases of the commands that talk to a cluster."""

import socket

from support.program import faultline


def one_broker(request, folder):
    """Returns the address of a new broker, whose directory is `c`."""
    directory = f"--dir={folder}/c"
    request.addfinalizer(lambda: faultline("cluster", "down", directory))
    return faultline("cluster", "up", "--brokers=1", directory).stdout.strip()


def own_port(request, listens):
    """Returns an address that refuses connections, or accepts them and never responds."""
    port = socket.socket()
    request.addfinalizer(port.close)
    port.bind(("127.0.0.1", 0))
    if listens:
        port.listen()
    return f"127.0.0.1:{port.getsockname()[1]}", port


def refusing(*words):
    return lambda request, _: [*words, "-b", own_port(request, False)[0], "--timeout=100"]
