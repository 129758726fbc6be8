"""Runs a workload of ../README.md with librdkafka: WORKLOAD [SEED], or `list`."""

import functools
import os
import sys
import threading
import traceback
from collections.abc import Callable

from administering import administer
from grouping import be_member
from producing import feed, produce
from reading import read_back
from settings import Draw
from sharing import share
from topics import first_ids
from transacting import transact

type Role = Callable[[Draw], None]

classic: Role = functools.partial(be_member, protocol="classic")
consumer: Role = functools.partial(be_member, protocol="consumer")
# Each role has a thread. A call of it opens a client, uses it and closes it.
WORKLOADS: dict[str, list[Role]] = {
    "producing": [produce, produce, read_back],
    "transacting": [functools.partial(feed, topics=["in"]), transact, transact, read_back],
    "classic-group": [functools.partial(feed, topics=["in", "out"]), classic, classic],
    "consumer-group": [functools.partial(feed, topics=["in", "out"]), consumer, consumer],
    "sharing": [functools.partial(feed, topics=["in"]), share, share],
    "administering": [administer, administer],
}


def repeat(role: Role, draw: Draw) -> None:
    try:
        while True:
            role(draw)
            draw.sleep(1000)
    except Exception:  # noqa: BLE001
        traceback.print_exc()
        os._exit(1)


def main() -> None:
    match sys.argv[1:]:
        case ["list"]:
            print(*WORKLOADS, sep="\n")
        case ["idempotent" | "transactional" | "group" as workload]:
            import copying

            copying.run(workload)
        case [workload, seed] if workload in WORKLOADS and seed.isdecimal():
            first_ids()
            threads = [
                threading.Thread(target=repeat, args=(role, Draw(int(seed), slot)))
                for slot, role in enumerate(WORKLOADS[workload])
            ]
            for thread in threads:
                thread.start()
            for thread in threads:
                thread.join()
        case _:
            sys.exit(f"expected `list`, or WORKLOAD SEED with one of {', '.join(WORKLOADS)}")


main()
