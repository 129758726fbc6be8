"""Tools for the attacks in attacks.py: many connections that send the same bytes, and a client that
sets up each attack."""

import contextlib
import selectors
import struct
import time

import wire

RESPONDED, CLOSED = "responded", "closed"


class Attacker(contextlib.ExitStack):
    """Its connections end when it is left."""

    def __init__(self, address, seconds):
        super().__init__()
        self.address = address
        self.seconds = seconds
        self.ask = self.enter_context(contextlib.closing(wire.Connection(address))).ask

    def create(self, name, **options):
        """Returns the error code."""
        return struct.unpack_from(
            ">h", self.ask(wire.create_topics([name], **options)), 10 + len(name)
        )[0]

    def write(self, topic, batches, **options):
        """Returns the error code of the first batch."""
        return wire.produced(topic, self.ask(wire.produce(topic, batches, **options)))[0]

    def topic(self, batches=(), name=b"victim", partitions=1, **options):
        assert self.create(name, partitions=partitions, **options) == 0
        assert not batches or self.write(name, batches, partitions=partitions) == 0
        return name

    def producer_id(self):
        return struct.unpack_from(">q", self.ask(wire.INIT_PRODUCER_ID), 6)[0]

    def hold(self, data, connections, address=None):
        """Each connection sends `data` once, as far as it is taken, and reads nothing."""
        self.flood(data, connections, expect=None, again=False, address=address)

    def flood(self, data, connections=20, expect=RESPONDED, again=True, address=None):
        """Each connection sends `data` over and over; one that is closed is replaced. Reads only if
        it expects something. An attack that the broker does not understand would prove nothing, so
        it goes on until what it expects has happened."""
        with selectors.DefaultSelector() as selector:

            def join():
                peer = self.enter_context(wire.connect(address or self.address))
                peer.setblocking(False)
                selector.register(
                    peer,
                    selectors.EVENT_WRITE | (selectors.EVENT_READ if expect else 0),
                    [memoryview(data)],
                )

            for _ in range(connections):
                join()
            seen = {None}
            end = time.monotonic() + self.seconds
            while time.monotonic() < end or expect not in seen:
                assert time.monotonic() < end + 30, f"never {expect}"
                for key, events in selector.select(0.02):
                    outcome = exchange(key.fileobj, events, key.data)
                    seen.add(outcome)
                    if outcome == CLOSED or not (key.data[0] or again):
                        selector.unregister(key.fileobj)
                    if outcome == CLOSED and again:
                        key.fileobj.close()
                        join()
                    key.data[0] = key.data[0] or memoryview(data)


def exchange(peer, events, unsent):
    try:
        if events & selectors.EVENT_READ:
            return RESPONDED if peer.recv(1 << 20) else CLOSED
        unsent[0] = unsent[0][peer.send(unsent[0]) :]
    except BlockingIOError:
        pass
    except ConnectionError:
        return CLOSED
    return None
