"""Shows on five real NATS servers that a restart deletes confirmed messages, if a stream is being
scaled down to one replica. README.md explains it.

    python3 repeat.py [scale-up]

It needs nats-server in PATH, and uses free ports of the loopback interface. The exit status is 1 if
messages are lost, 0 if none are, and 2 if the script has missed its moment each time.
"""

import pathlib
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from real_nats import Missed, Server, repeat, wait_for  # type: ignore[import-not-found]

STREAM = {"name": "orders", "subjects": ["orders"]}
ELECTED = "new stream leader"


def publish(server: Server, text: str) -> int:
    numbers: list[int] = [server.call("orders", text)["seq"] for _ in range(10)]
    print(f"  messages {numbers[0]} to {numbers[-1]} ({text}) are confirmed")
    return numbers[-1]


def interrupt_scale_down(servers: dict[str, Server]) -> Server:
    """Kills the leader when it is the last replica, but the change is not complete."""
    created = servers["n0"].call("$JS.API.STREAM.CREATE.orders", STREAM | {"num_replicas": 3})
    leader = servers[created["cluster"]["leader"]]
    publish(leader, "three replicas")
    leader.call("$JS.API.STREAM.UPDATE.orders", STREAM | {"num_replicas": 1})

    def is_alone() -> bool:
        cluster = leader.call("$JS.API.STREAM.INFO.orders")["cluster"]
        if "desired" not in cluster:
            raise Missed("the scale-down is complete")
        return not cluster.get("replicas")

    wait_for("last replica", is_alone)
    leader.kill()
    print("  the leader is killed just before the scale-down is complete")
    return leader


def run(servers: dict[str, Server], *, scales_up: bool) -> bool:
    """Returns whether confirmed messages are lost."""
    leader = interrupt_scale_down(servers)
    others = [one for one in servers.values() if one is not leader]
    if scales_up:
        wait_for("metadata leader", lambda: others[0].ask("$JS.API.STREAM.NAMES"))
        others[0].ask("$JS.API.STREAM.UPDATE.orders", STREAM | {"num_replicas": 3})
        print("  three replicas are requested again")
    # Without a quorum of the metadata group, the leader stays in this state for as long as we need.
    stopped = others[1:]
    for server in stopped:
        server.kill()

    print("  it starts while three other servers are down")
    leader.start()
    wait_for("switch to local writes", lambda: leader.log().count(ELECTED) == 2, 15)
    confirmed = publish(leader, "one replica")

    if scales_up:
        for server in stopped:
            server.start()
        copies = [one.folder / "jetstream/$G/streams/orders" for one in others]
        wait_for("new replica", lambda: any(one.exists() for one in copies))
        leader.kill()
        print("  the others start, and it is killed before they have copied the stream")
    else:
        leader.kill()
        leader.start()
        wait_for("election", lambda: ELECTED in leader.log())
        leader.kill()
        print("  it is killed, and once more just after its next election")
        for server in stopped:
            server.start()

    leader.start()
    time.sleep(30)  # Long enough for any election, and for a replica to catch up.
    info = leader.call("$JS.API.STREAM.INFO.orders")
    stored, elected = info["state"]["last_seq"], info["cluster"].get("leader")
    print(f"30 s after all have started: {stored} of {confirmed} messages, leader {elected}")
    print("the next publish gets", leader.ask("orders", "afterwards") or "no response")
    return bool(stored < confirmed)


if __name__ == "__main__":
    if sys.argv[1:] not in ([], ["scale-up"]):
        print(__doc__, file=sys.stderr)
        sys.exit(2)
    sys.exit(repeat(5, lambda servers: run(servers, scales_up=len(sys.argv) > 1)))
