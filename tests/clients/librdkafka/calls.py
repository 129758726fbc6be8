"""Prints the events that the rules check: ../README.md."""

import itertools
import json
import os
import sys
import threading
import time
from collections.abc import Iterable, Sequence
from typing import Any, Self

from confluent_kafka import KafkaError, KafkaException, Message, TopicPartition, libversion
from settings import Draw, Settings

# rdkafka.h allows most calls "other error codes". That does not cover these, which say that the
# caller or the library has made a mistake, or that the library has stopped itself.
MISTAKES = frozenset(
    {
        "_BAD_COMPRESSION",
        "_BAD_MSG",
        "_CONFLICT",
        "_DESTROY",
        "_INCONSISTENT",
        "_INVALID_ARG",
        "_NOT_CONFIGURED",
        "_NOT_IMPLEMENTED",
        "_PREV_IN_PROGRESS",
        "_PURGE_INFLIGHT",
        "_PURGE_QUEUE",
        "_STATE",
        "_UNDERFLOW",
        "_UNSUPPORTED_FEATURE",
        "INVALID_MSG",
        "INVALID_RECORD",
        "INVALID_REQUEST",
        "OUT_OF_ORDER_SEQUENCE_NUMBER",
        "UNSUPPORTED_VERSION",
    }
)
OTHER = "KafkaError"

_ids = itertools.count(1)
_clients = itertools.count(1)
_output = threading.Lock()


def emit(kind: str, **members: object) -> None:
    line = json.dumps({"type": kind} | members, separators=(",", ":"))
    with _output:
        sys.stdout.write(line + "\n")
        sys.stdout.flush()


def broken(client: str, promise: str, text: str) -> None:
    emit("broken", client=client, promise=promise, text=text)


def error_of(exception: BaseException | None) -> KafkaError | None:
    if isinstance(exception, KafkaException) and isinstance(exception.args[0], KafkaError):
        return exception.args[0]
    return None


def types_of(failure: KafkaError | BaseException) -> list[str]:
    error = failure if isinstance(failure, KafkaError) else error_of(failure)
    if error is None:
        return [type(failure).__name__]
    flags = {
        "retriable": error.retriable(),
        "abortable": error.txn_requires_abort(),
        OTHER: error.name() not in MISTAKES,
    }
    return [error.name(), *(name for name, is_set in flags.items() if is_set)]


class Call:
    """As a context it ends with the block, and keeps the block's exception in `failure`."""

    def __init__(self, number: int, client: Client) -> None:
        self.failure: KafkaError | BaseException | None = None
        self.error: KafkaError | None = None
        self.has_progressed = True
        self._number = number
        self._client = client

    def end(self, failure: KafkaError | BaseException | None = None) -> None:
        self.failure = failure
        if failure is None:
            emit("ok", id=self._number, **({} if self.has_progressed else {"progress": False}))
            return
        self.error = failure if isinstance(failure, KafkaError) else error_of(failure)
        if self.error is not None:
            self._client.note(self.error)
        emit("fail", id=self._number, error=types_of(failure), text=str(failure))

    def __enter__(self) -> Self:
        return self

    def __exit__(self, _: object, exception: BaseException | None, __: object) -> bool:
        self.end(exception if exception is not None else self.failure)
        return True


class Client:
    """The life of one handle of the library, from `open` to `close`."""

    def __init__(
        self, draw: Draw, settings: Settings, waits_ms: int = 0, lifetime: float | None = None
    ) -> None:
        """`waits_ms` is what the kind of client adds to the time of a recovery."""
        self.name = f"c{next(_clients)}"
        self.has_failed = False
        # With shorter timeouts, a call may fail on a healthy cluster.
        self.is_patient = all(
            settings.get(name, 0) == 0 or settings[name] >= 1000
            for name in ("socket.timeout.ms", "message.timeout.ms", "request.timeout.ms")
        )
        self.config: dict[str, Any] = settings | {
            "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
            "client.id": self.name,
            "error_cb": self.note,
            "log_level": 3,
        }
        if contexts := os.environ.get("LIBRDKAFKA_DEBUG"):
            self.config |= {"debug": contexts, "log_level": 7}
        lifetime = lifetime or draw.lifetime()
        self._ends_at = time.monotonic() + (lifetime if self.is_patient else min(lifetime, 5))
        emit(
            "open",
            client=self.name,
            library=f"librdkafka {libversion()[0]}",
            backoff_ms=least_backoff_ms(settings),
            recovers_ms=reconnects_ms(settings) + waits_ms,
            settings={name: str(value) for name, value in settings.items()},
        )

    def note(self, error: KafkaError) -> None:
        if error.fatal() or error.code() == KafkaError._FATAL:
            self.has_failed = True

    def lives(self) -> bool:
        return not self.has_failed and time.monotonic() < self._ends_at

    def call(
        self,
        function: str,
        timeout_ms: int | None = None,
        declares: Sequence[str] = (),
        progress: bool = False,
    ) -> Call:
        number = next(_ids)
        members: dict[str, object] = {"f": function, "declares": declares}
        if timeout_ms is not None:
            members["timeout_ms"] = timeout_ms
        if progress and self.is_patient:
            members["progress"] = True
        emit("invoke", id=number, client=self.name, **members)
        return Call(number, self)

    def tell(self, kind: str, partitions: Iterable[TopicPartition | Message]) -> None:
        emit(kind, client=self.name, partitions=sorted({name_of(each) for each in partitions}))

    def expect(self, holds: bool, promise: str, text: str) -> None:
        if not holds:
            broken(self.name, promise, text)

    def closed(self) -> None:
        emit("close", client=self.name)


def name_of(place: TopicPartition | Message) -> str:
    if isinstance(place, TopicPartition):
        return f"{place.topic}-{place.partition}"
    return f"{place.topic()}-{place.partition()}"


def least_backoff_ms(settings: Settings) -> int:
    """The jitter takes up to a quarter off."""
    defaults = {
        "retry.backoff.ms": 100,
        "reconnect.backoff.ms": 50,
        "fetch.error.backoff.ms": 500,
        "heartbeat.interval.ms": 1000,
    }
    return int(min(settings.get(name, default) for name, default in defaults.items()) * 0.75)


def reconnects_ms(settings: Settings) -> int:
    """A request and a connect time out, both backoffs pass with their jitter, and the metadata is
    refreshed."""
    return int(
        settings["socket.timeout.ms"]
        + settings["socket.connection.setup.timeout.ms"]
        + settings["api.version.request.timeout.ms"]
        + (settings["reconnect.backoff.max.ms"] + settings["retry.backoff.max.ms"]) * 1.5
        + settings["topic.metadata.refresh.interval.ms"]
    )
