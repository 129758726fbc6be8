"""Copies `in` to `out` in transactions, and handles errors as INTRODUCTION.md says."""

import math
from collections.abc import Callable

from calls import OTHER, Call, Client, name_of
from confluent_kafka import Message, TopicPartition
from grouping import Member
from producing import Sender
from reading import LOG, close, value
from settings import Draw, batching, connection, fetching, membership
from topics import first_ids

# rdkafka.h names _STATE "upon fatal error" only for the first two calls.
DECLARED = ["retriable", "abortable", OTHER]


def copiers(draw: Draw) -> str:
    return f"copiers-{draw.instance}-{first_ids()}"


class Copier:
    def __init__(self, draw: Draw) -> None:
        self.draw = draw
        self.timeout_ms = draw.within(2000, 30_000)
        settings = connection(draw) | batching(draw)
        settings |= {
            "transactional.id": draw.name,
            "transaction.timeout.ms": self.timeout_ms,
            "socket.timeout.ms": draw.within(1000, self.timeout_ms - 100),
            "message.timeout.ms": draw.within(1000, self.timeout_ms),
            "linger.ms": draw.within(0, 200),
        }
        self.client = Client(draw, settings, waits_ms=2 * self.timeout_ms)
        self.sender = Sender(self.client, may_purge=True, timeout_ms=None)
        self.producer = self.sender.producer

    def retry(self, name: str, function: Callable[[float], None]) -> Call:
        """Repeats a call while its error is retriable."""
        # The others have no default: examples/findings/librdkafka-transaction-timeout.
        default_ms = 2 * self.timeout_ms if name == "init_transactions" else None
        while True:
            given_ms = None if self.draw.chance(0.4) else self.draw.timeout_ms()
            declares = [*DECLARED, *(["_STATE"] if name == "init_transactions" else [])]
            with self.client.call(name, given_ms or default_ms, declares) as call:
                function(given_ms / 1000 if given_ms else -1)
            if call.failure is None:
                return call
            if call.error is None or not call.error.retriable():
                self.client.has_failed |= call.error is None or not call.error.txn_requires_abort()
                return call
            self.draw.sleep(500)

    def copy(self, member: Member, records: list[Message], is_doomed: bool) -> bool:
        """Returns whether the transaction is known to have committed."""
        with self.client.call("begin_transaction", None, ["_STATE", OTHER]) as begin:
            self.producer.begin_transaction()
        if begin.failure is not None:
            self.client.has_failed = True
            return False
        whole = self.client.call("a whole transaction", progress=True)
        has_committed = self._fill(member, records, is_doomed) and not is_doomed and self._commit()
        if not has_committed and not self.client.has_failed:
            abort = self.retry("abort_transaction", self.producer.abort_transaction)
            self.client.has_failed |= abort.failure is not None
        self.sender.reports.clear()
        whole.has_progressed = has_committed
        whole.end()
        return has_committed

    def _fill(self, member: Member, records: list[Message], is_doomed: bool) -> bool:
        for record in records:
            partition, offset = record.partition(), record.offset()
            assert partition is not None and offset is not None
            data = value(copiers(self.draw), offset, "aborted" if is_doomed else "copy")
            if not self.sender.send("out", partition, data):
                return False
        if self.draw.chance(0.3):
            self.sender.flush(self.draw.timeout_ms())
        if is_doomed and self.draw.chance(0.5):
            return True
        copied = {name_of(record) for record in records}
        offsets = [each for each in member.positions() if name_of(each) in copied]
        metadata = member.consumer.consumer_group_metadata()

        def send(seconds: float) -> None:
            self.producer.send_offsets_to_transaction(offsets, metadata, seconds)

        return self.retry("send_offsets_to_transaction", send).failure is None

    def _commit(self) -> bool:
        call = self.retry("commit_transaction", self.producer.commit_transaction)
        if call.failure is not None:
            return False
        errors = [error for error, _ in self.sender.reports if error is not None]
        self.client.expect(
            not errors and self.sender.pending == 0,
            "a transaction commits only if all its records are delivered",
            f"{self.sender.pending} reports are missing, and these have failed: {errors}",
        )
        for _, record in self.sender.reports:
            LOG.acknowledged(self.client, record)
        return True


def copy_some(copier: Copier, member: Member) -> None:
    """Copies a few records, or goes back to them."""
    records: list[Message] = []
    for _ in range(copier.draw.within(1, 12)):
        owners = dict(member.owned)
        polled = member.poll()
        # A partition that was revoked starts again at its committed offset.
        records = [one for one in records if member.owned.get(name_of(one)) is owners[name_of(one)]]
        records += polled
        if not polled:
            break
    if not records:
        return
    starts = {record.partition(): record.offset() for record in reversed(records)}
    if copier.copy(member, records, is_doomed=copier.draw.chance(0.15)):
        return
    for partition, offset in starts.items():
        assert partition is not None and offset is not None
        member.client.has_failed |= not member.seek(TopicPartition("in", partition, offset))


def transact(draw: Draw) -> None:
    copier = Copier(draw)
    init = copier.retry("init_transactions", copier.producer.init_transactions)
    if init.failure is None:
        protocol = draw.lasting("protocol").choice(("classic", "consumer"))
        settings = connection(draw) | fetching(draw) | membership(draw, protocol)
        # New topics are copied from their start, by a new group.
        settings |= {"enable.auto.commit": False, "group.id": copiers(draw)}
        member = Member(draw, settings, lifetime=math.inf)
        member.subscribe(["in"])
        while copier.client.lives() and member.client.lives():
            copy_some(copier, member)
            draw.sleep(500)
        close(member.client, member.consumer)
    copier.sender.close()
