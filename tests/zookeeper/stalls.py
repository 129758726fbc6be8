"""Measures how long one client can keep a ZooKeeper server from serving another client.

    PYTHONPATH=tests python3 -B -m zookeeper.stalls build/release/cli/faultline [CASE...]

Each case sends the costliest requests of one family to a new standalone server. Meanwhile another
process reads and writes one znode that it watches. Its waits are counted in the processor time of
the server's thread, so that a busy machine has little effect on them. The data directory is in
memory, because a wait for the disk would count all that the server does meanwhile.
"""

import contextlib
import multiprocessing
import pathlib
import sys
import tempfile
import time

from zookeeper import wire
from zookeeper.ensemble import Ensemble, faultline_command

SETTINGS = ("maxSessionTimeout=600000", "disk.reserve.bytes=0", "minSessionTimeout=1000")
FRAME_BYTES = 1_040_000
SUBNETS = wire.acl(
    *((31, "ip", f"fd00:1111:2222:3333:4444:5555:6666:{number:x}/128") for number in range(1000))
)
LOGINS = [wire.auth(f"{number:02}:secret") for number in range(50)]
CASES = {}


def case(prepare):
    """`prepare` gets a function that opens sessions, and returns the function to measure."""
    CASES[prepare.__name__] = prepare


def largest_multi(operation, code=wire.MULTI):
    count = FRAME_BYTES // (len(operation(99_999)[1]) + 9)
    return wire.multi(*map(operation, range(count)), code=code)


def create_all(session, paths, **options):
    for begin in range(0, len(paths), 2000):
        if session.call(
            wire.multi(*(wire.create(path, **options) for path in paths[begin : begin + 2000]))
        ).error:
            return


def send_on_all(sessions, operations):
    frames = b"".join(map(wire.frame, operations))
    for session in sessions:
        session.socket.sendall(frames)
    for session in sessions:
        for _ in operations:
            session.receive()


@case
def refused_creates(connect):
    sessions = [connect() for _ in range(6)]
    sessions[0].call(wire.create("/a", access=SUBNETS))
    return lambda: send_on_all(sessions, [wire.create("/a/x")] * 1000)


@case
def many_identities(connect):
    session = connect()
    others = [(31, "digest", f"{number:02}:{'x' * 28}") for number in range(3)]
    session.call_all(
        [*LOGINS, wire.create("/a", access=wire.acl(*others, (31, "ip", "127.0.0.1")))]
    )
    checks = largest_multi(lambda _: (wire.CHECK, wire.text("/a") + wire.ints(-1)))
    reads = largest_multi(lambda _: wire.read("/a"), wire.MULTI_READ)
    return lambda: [session.call(request) for request in (checks, reads) * 3]


@case
def expanded_acls(connect):
    session = connect()
    session.call_all(LOGINS)
    access = wire.acl(*((permissions, "auth", "") for permissions in range(1, 21)))
    creates = wire.multi(*(wire.create(f"/{number}", access=access) for number in range(100)))
    return lambda: session.call_all([creates] * 20 + [wire.create("/b/c", access=SUBNETS)] * 500)


@case
def large_multis(connect):
    sessions = [connect() for _ in range(4)]
    creates = largest_multi(lambda _: wire.create("/", mode=wire.SEQUENTIAL))
    undone = largest_multi(lambda number: wire.create(f"/{number}" if number != 18_000 else "/0"))
    sets = largest_multi(lambda _: wire.set_data("/", b""))
    return lambda: [send_on_all(sessions, [request]) for request in (creates, undone, sets) * 2]


@case
def pipelined_writes(connect):
    sessions = [connect() for _ in range(50)]
    return lambda: send_on_all(sessions, [wire.create("/n", mode=wire.SEQUENTIAL)] * 1500)


@case
def restored_watches(connect):
    session = connect()
    session.call(wire.create("/a", access=SUBNETS))
    requests = [wire.set_watches(0, ["/a"] * 170_000)]
    requests += [
        wire.set_watches(0, exist=[f"/{part}{number}" for number in range(90_000)])
        for part in range(10)
    ]
    return lambda: ([session.call(request) for request in requests], session.drop(), time.sleep(1))


@case
def recursive_watches(connect):
    writer, watchers = connect(), [connect() for _ in range(100)]
    send_on_all(watchers, [wire.add_watch("/r", recursive=True)])
    writer.call(wire.create("/r"))
    sets = largest_multi(lambda _: wire.set_data("/r", b""))
    requests = [sets] + [wire.set_data("/r", b"")] * 1000
    return lambda: (writer.call_all(requests), send_on_all(watchers[:5], [(wire.PING, b"")]))


@case
def one_shot_watches(connect):
    writer, watchers, paths = (
        connect(),
        [connect() for _ in range(60)],
        [f"/{number}" for number in range(18_000)],
    )
    send_on_all(watchers, [wire.set_watches(0, exist=paths)])
    creates = wire.multi(*map(wire.create, paths))
    return lambda: (writer.call(creates), send_on_all(watchers[:5], [(wire.PING, b"")]))


@case
def long_listings(connect):
    session = connect()
    session.call(wire.create("/a"))
    create_all(session, [f"/a/a-rather-long-name-{number}" for number in range(1_000_000)])
    children = wire.read("/a", code=wire.GET_CHILDREN)
    requests = (
        children,
        (wire.COUNT_DESCENDANTS, wire.text("/a")),
        wire.multi(children, children, code=wire.MULTI_READ),
    )
    return lambda: [session.call(request) for request in requests]


@case
def ephemerals(connect):
    """Each session takes as many as it gets. One closes, and the others expire together."""
    sessions = [connect() for _ in range(6)]
    for index, session in enumerate(sessions):
        create_all(
            session, [f"/{number}-{index}" for number in range(200_000)], mode=wire.EPHEMERAL
        )

    def end():
        sessions[0].call_all([(wire.GET_EPHEMERALS, wire.text("/")), (wire.CLOSE, b"")])
        for session in sessions[1:]:
            connect(session=session.id, password=session.password, timeout=1000).drop()
        time.sleep(4)

    return end


@case
def words_and_logins(connect):
    session = connect()
    create_all(session, [f"/{number:01000}" for number in range(900)], mode=wire.EPHEMERAL)
    host, port = session.socket.getpeername()

    def ask():
        connections = [wire.connect(f"{host}:{port}") for _ in range(200)]
        for connection, word in zip(connections, (b"dump", b"cons", b"mntr", b"wchs") * 50):
            connection.sendall(word)
        session.call_all([wire.auth("a:" + "x" * FRAME_BYTES)] * 50)
        for connection in connections:
            connection.close()

    return ask


def watch_waits(address, pid, began, done, longest):
    def used():
        return int(pathlib.Path(f"/proc/{pid}/schedstat").read_text().split()[0]) / 1e6

    with wire.Session(address, timeout=600_000) as session:
        session.call(wire.create("/bystander"))
        began.set()
        while not done.wait(0.002):
            for index, operation in enumerate(
                (wire.read("/bystander", watch=True), wire.set_data("/bystander", b""))
            ):
                before = used()
                session.call(operation)
                longest[index] = max(longest[index], used() - before)


def measure(program, prepare):
    """Returns the longest waits of a read and of a write, in milliseconds."""
    with contextlib.ExitStack() as stack:
        directory = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(dir="/dev/shm")))
        server = stack.enter_context(
            Ensemble(faultline_command(program), directory, SETTINGS, nodes=(1,))
        )
        attack = prepare(
            lambda **options: stack.enter_context(server.session(**{"timeout": 600_000, **options}))
        )

        # A forked process would keep the sockets of the case open.
        context = multiprocessing.get_context("spawn")
        began, done, longest = context.Event(), context.Event(), context.Array("d", 2)
        bystander = context.Process(
            target=watch_waits, args=(server.addresses[1], server.pids[1], began, done, longest)
        )
        bystander.start()
        try:
            began.wait(60)
            # The server may close a client that reads too slowly.
            with contextlib.suppress(ConnectionError):
                attack()
        finally:
            done.set()
            bystander.join()
        assert bystander.exitcode == 0, "the other client has lost its connection"
        return tuple(longest)


if __name__ == "__main__":
    for name in sys.argv[2:] or CASES:
        read, write = measure(sys.argv[1], CASES[name])
        print(f"{name:20} a read waited {read:5.0f} ms, a write {write:5.0f} ms", flush=True)
