"""two_hosts.py linux|supervised SEEDS: makes sequences of calls on both ends of a TCP connection
between the hosts "a" and "b", and prints the result of each call.

With "linux", one process has the sockets of both hosts, which are two new network namespaces joined
by a veth pair. Run it under `unshare --map-root-user --net`. With "supervised", each host runs the
script under `supervise --hosts`, and makes its own calls at times on which both agree.
"""

import errno
import os
import random
import select
import signal
import socket
import struct
import subprocess
import sys
import time
from socket import IPPROTO_TCP, SOL_SOCKET

PORT = 7000
WAIT_SECONDS = 20
WITH_SBIN = {"PATH": os.environ.get("PATH", "") + ":/usr/sbin"}
EVENTS = select.POLLIN | select.POLLOUT | select.POLLRDHUP
LOOKS = ["poll", "epoll", "recv", "error", "send", "recv", "send", "poll", "peer"]
CALLS = [
    *["send", "recv"] * 4,
    *["poll", "epoll", "peek", "error", "peer"],
    *["shutdown 0", "shutdown 1", "shutdown 1", "shutdown 2", "close", "abort"],
]
# After the steps of such a case, "a" looks at its socket in each way.
TIMERS = {
    "silent-peer": "a keep_alive 1 1 2, a cut, a wait 2.5",
    "silent-peer-after-its-end": "b shutdown 1, a keep_alive 1 1 1, a cut, a wait 1.5",
    "living-peer": "a keep_alive 1 1 1, a sleep 2.5",
    "rebooted-peer": "a keep_alive 1 1 100, a cut, b reboot, a heal, a wait 0.5",
    "no-keep-alive": "a keep_alive 1 1 1, a keep_alive_off, a cut, a sleep 2.5",
    "user-timeout": "a user_timeout 500, a cut, a send, a wait 0.45",
    "user-timeout-without-data": "a user_timeout 900, a cut, a sleep 1.5, a heal",
    "user-timeout-ends-probes": "a keep_alive 1 1 100, a user_timeout 1500, a cut, a wait 1.5",
    "closed-window": "a user_timeout 500, a flood",
}


class End:
    """Each method is a step, and returns what the host has seen."""

    def __init__(self, network):
        self.network = network
        self.listener = socket.create_server(("", PORT)) if network.is_server else None
        self.socket = None
        self.marked = time.monotonic()

    def take(self, step):
        name, *arguments = step.split()
        try:
            seen = getattr(self, name)(*map(float, arguments))
        except OSError as error:
            seen = errno.errorcode[error.errno]
        if signal.SIGPIPE in signal.sigpending():
            return seen, signal.sigwait([signal.SIGPIPE]).name
        return seen

    def open(self):
        if self.listener:
            self.socket = self.listener.accept()[0]
        else:
            self.socket = socket.create_connection((self.network.server, PORT))
        self.socket.setblocking(False)
        self.socket.setsockopt(IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def send(self):
        return self.socket.send(b"x")

    def recv(self):
        return self.socket.recv(2)

    def peek(self):
        return self.socket.recvmsg(1, 0, socket.MSG_PEEK)[0]

    def poll(self, events=EVENTS, seconds=0):
        files = select.poll()
        files.register(self.socket, events)
        return [seen for _, seen in files.poll(seconds * 1000)]

    def epoll(self):
        with select.epoll() as files:
            files.register(self.socket, EVENTS)
            return [seen for _, seen in files.poll(0)]

    def error(self):
        return self.socket.getsockopt(SOL_SOCKET, socket.SO_ERROR)

    def peer(self):
        return bool(self.socket.getpeername())

    def shutdown(self, how):
        self.socket.shutdown(int(how))

    def close(self):
        if self.socket:
            self.socket.close()
        self.socket = None

    def abort(self):
        self.socket.setsockopt(SOL_SOCKET, socket.SO_LINGER, struct.pack("2i", 1, 0))
        self.close()

    def keep_alive(self, *values):
        self.marked = time.monotonic()
        for option, value in zip(
            (socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL, socket.TCP_KEEPCNT), values
        ):
            self.socket.setsockopt(IPPROTO_TCP, option, int(value))
        self.socket.setsockopt(SOL_SOCKET, socket.SO_KEEPALIVE, 1)

    def keep_alive_off(self):
        self.socket.setsockopt(SOL_SOCKET, socket.SO_KEEPALIVE, 0)

    def user_timeout(self, milliseconds):
        self.socket.setsockopt(IPPROTO_TCP, socket.TCP_USER_TIMEOUT, int(milliseconds))

    def sleep(self, seconds):
        time.sleep(seconds)

    def wait(self, seconds_min):
        """A busy machine only makes the wait longer."""
        return self.poll(0, WAIT_SECONDS), time.monotonic() - self.marked >= seconds_min

    def flood(self):
        while self.poll(select.POLLOUT, WAIT_SECONDS / 2):
            self.socket.send(bytes(1 << 16))

    def cut(self):
        self.network.set_cut(True)

    def heal(self):
        self.network.set_cut(False)

    def reboot(self):
        self.network.reboot(self)


def generated(seed):
    draw, is_open = random.Random(seed), {"a", "b"}
    for _ in range(draw.randrange(4, 16)):
        host, call = draw.choice(sorted(is_open)), draw.choice(CALLS)
        yield host, call
        if call in ("close", "abort"):
            is_open.remove(host)
            break
    last = draw.choice(sorted(is_open))
    for _ in range(8):
        yield last, draw.choice([*LOOKS, "shutdown 1"])


def all_steps(seeds):
    cases = {f"seed-{seed}": list(generated(seed)) for seed in range(seeds)}
    for name, text in TIMERS.items():
        steps = [tuple(step.split(" ", 1)) for step in text.split(", ")]
        cases[name] = [*steps, *(("a", look) for look in LOOKS), ("a", "heal")]
    for name, steps in cases.items():
        whole = [("a", "open"), ("b", "open"), *steps, ("a", "close"), ("b", "close")]
        for index, (host, step) in enumerate(whole):
            yield f"{name} {index:02} {host} {step}", host, step


class Namespace:
    """One of two real hosts. The first is the namespace in which the script has started."""

    server = "10.0.0.2"

    def __init__(self, number):
        if number == 2:
            os.unshare(os.CLONE_NEWNET)
        self.file = os.open("/proc/self/ns/net", os.O_RDONLY)
        self.number, self.is_server, self.peer = number, number == 2, None
        self.barrier = socket.socket(type=socket.SOCK_DGRAM)
        self.barrier.bind(("", PORT))
        self.is_cut = False

    def ip(self, command):
        os.setns(self.file)
        subprocess.run(["ip", *command.split()], env=WITH_SBIN, check=True)

    def join(self, peer):
        self.peer = peer
        self.ip(f"address add 10.0.0.{self.number}/24 dev link{self.number}")
        self.ip(f"link set link{self.number} address 02:00:00:00:00:0{self.number} up")

    def set_cut(self, is_cut):
        """A frame for another hardware address is dropped, and its sender gets no error."""
        for host in self.peer, self:
            other = host.peer.number
            host.is_cut = is_cut
            host.ip(
                f"neighbour replace 10.0.0.{other} lladdr 02:00:00:00:0{int(is_cut)}:0{other} "
                f"nud permanent dev link{host.number}"
            )

    def reboot(self, end):
        """The reset is lost, so the host has forgotten the connection in silence."""
        assert self.is_cut
        end.abort()

    def settle(self):
        """One processor handles the packets in order, so these arrive after all responses."""
        for host in () if self.is_cut else (self, self.peer) * 2:
            host.barrier.sendto(b".", (f"10.0.0.{host.peer.number}", PORT))
            host.peer.barrier.recv(1)


def on_linux(seeds):
    os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])
    a, b = Namespace(1), Namespace(2)
    a.ip(f"link add link1 type veth peer name link2 netns /proc/{os.getpid()}/fd/{b.file}")
    a.join(b)
    b.join(a)
    a.set_cut(False)

    ends = {}
    for name, host in ("b", b), ("a", a):
        os.setns(host.file)
        ends[name] = End(host)
    for title, host, step in all_steps(seeds):
        print(title, "=", ends[host].take(step))
        ends[host].network.settle()


class SimulatedHost:
    server = "b"
    is_server = socket.gethostname() == "b"

    def set_cut(self, is_cut):
        print("cut" if is_cut else "heal", flush=True)

    def reboot(self, _):
        """The line of this step is printed first, because the process does not return."""
        print(self.title, "= None\nreboot", flush=True)
        time.sleep(1)


def supervised(seeds):
    network = SimulatedHost()
    end, started = End(network), time.time()
    due = started // 86400 * 86400 + 80_010  # The simulated world begins at 22:13:20.
    for network.title, host, step in all_steps(seeds):
        if host == socket.gethostname() and due > started:
            time.sleep(max(due - time.time(), 0))
            print(network.title, "=", end.take(step), flush=True)
        due += WAIT_SECONDS + 1 if step.startswith(("wait", "sleep", "flood")) else 0.05


if __name__ == "__main__":
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGPIPE])
    {"linux": on_linux, "supervised": supervised}[sys.argv[1]](int(sys.argv[2]))
