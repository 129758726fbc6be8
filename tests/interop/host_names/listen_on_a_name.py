"""Runs one case of test_host_names.py, which has put it into its own network and mount namespaces.
The arguments are the case, the kind of server, and the addresses of localhost."""

import contextlib
import fcntl
import functools
import itertools
import socket
import struct
import subprocess
import sys
from pathlib import Path

from broker import wait_until

from support.program import FAULTLINE, faultline

CASE, KIND, *ADDRESSES = sys.argv[1:]
CLIENT, PEER, METRICS = 9092, 9093, 9094
LOOPBACK = "127.0.0.1", "127.0.0.2", "::1"
API_VERSIONS = struct.pack(">ihhih", 10, 18, 0, 0, -1)
GREETING = API_VERSIONS if KIND == "broker" else b"ruok"
OF_A_CLUSTER = {
    "broker": [
        f"metrics.listener=localhost:{METRICS}",
        f"controller.listeners=localhost:{PEER}",
        f"controller.quorum.bootstrap.servers=1@localhost:{PEER}",
    ],
    "zookeeper": [
        "metricsProvider.httpHost=localhost",
        f"metricsProvider.httpPort={METRICS}",
        *(f"server.{n}=localhost:{PEER + 10 * (n - 1)}:{9000 + n}" for n in (1, 2, 3)),
    ],
}


def set_up():
    set_flags, up = 0x8914, 1
    with socket.socket() as probe:
        fcntl.ioctl(probe, set_flags, struct.pack("16sh22x", b"lo", up))
    Path("hosts").write_text("".join(f"{address} localhost\n" for address in ADDRESSES))
    Path("host.conf").write_text("multi on\n")
    for name in "hosts", "host.conf":
        subprocess.run(["mount", "--bind", name, f"/etc/{name}"], check=True)


@contextlib.contextmanager
def server(port, *options, settings=()):
    command = [FAULTLINE, KIND, "--data", "data", "--listen", f"localhost:{port}", *options]
    command += [word for setting in settings for word in ("--set", setting)]
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
    with subprocess.Popen(command, **pipes) as process:
        try:
            yield process
        finally:
            process.kill()


def ready_port(process):
    line = process.stdout.readline()
    assert " ready on " in line, process.stderr.read()
    return int(line.split(" ready on ")[1].split()[0].rstrip(",:").rsplit(":", 1)[1])


def responding(port):
    """Returns the addresses that respond. Many connections to each arrive at once."""
    links = []
    for host in LOOPBACK * 15:
        with contextlib.suppress(OSError):
            links.append((host, socket.create_connection((host, port), 30)))
    for _, link in links:
        with link:
            link.sendall(GREETING)
            assert link.recv(1)
    return {host for host, _ in links}


def serves(expected):
    for backend, port in ("auto", 0), ("epoll", CLIENT):
        with server(port, "--io", backend) as process:
            assert responding(ready_port(process)) == expected
            process.terminate()
            assert process.wait(30) == 0


def any_port():
    serves(set(ADDRESSES) & set(LOOPBACK))


def wildcard():
    serves(set(LOOPBACK))


def without_ipv6():
    Path("/proc/sys/net/ipv6/conf/lo/disable_ipv6").write_text("1")
    serves({"127.0.0.1"})


def taken_port():
    for host, family in ("127.0.0.1", socket.AF_INET), ("::1", socket.AF_INET6):
        with socket.create_server((host, CLIENT), family=family), server(CLIENT) as process:
            assert process.wait(30) != 0
            errors = process.stderr.read()
            assert host in errors and "already in use" in errors, errors


def taken_chosen_ports():
    Path("/proc/sys/net/ipv4/ip_local_port_range").write_text("40000 40003")
    with contextlib.ExitStack() as taken:
        for port in 40001, 40003, 40002:
            taken.enter_context(socket.create_server(("::1", port), family=socket.AF_INET6))
        with server(0) as process:
            assert ready_port(process) == 40000


def other_listeners():
    if KIND == "broker":
        faultline("key", "create", "key")
        voter = f"1@localhost:{PEER}:AAAAAAAAAAAAAAAAAAAAAg"
        identity = "--node-id", 1, "--cluster-id", "c", "--key", "key", "--initial-voters", voter
        faultline("format", "--data", "data", *identity)
    else:
        Path("data").mkdir()
        Path("data/myid").write_text("1")

    def accepts(host, port):
        assert process.poll() is None, process.stderr.read()
        with contextlib.suppress(ConnectionRefusedError), socket.create_connection((host, port)):
            return True

    with server(CLIENT, settings=OF_A_CLUSTER[KIND]) as process:
        for address in itertools.product(ADDRESSES, (PEER, METRICS)):
            wait_until(functools.partial(accepts, *address), f"a listener at {address}")


set_up()
globals()[CASE]()
