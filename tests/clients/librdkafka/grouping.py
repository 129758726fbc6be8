"""Uses the consumer as a member of a group, with either protocol."""

import time
from collections.abc import Callable

from calls import OTHER, Client, name_of
from confluent_kafka import OFFSET_END, Consumer, Message, TopicPartition
from reading import close, poll
from settings import BOOLEAN, Draw, Settings, connection, fetching, membership, rejoins_ms
from topics import expect_of_log


class Member:
    """A consumer, the partitions that its callbacks have given it, and where it is in them."""

    def __init__(self, draw: Draw, settings: Settings, lifetime: float | None = None) -> None:
        self.draw = draw
        self.client = Client(draw, settings, rejoins_ms(settings), lifetime)
        self.consumer = Consumer(self.client.config)
        self.owned: dict[str, TopicPartition] = {}
        self.next: dict[str, int] = {}
        self.commits_on_revoke = False

    def subscribe(self, topics: list[str]) -> None:
        with self.client.call("subscribe", 0, ["_FATAL"]):
            self.consumer.subscribe(
                topics,
                on_assign=self._callback("assigned"),
                on_revoke=self._callback("revoked"),
                on_lost=self._callback("lost"),
            )

    def _callback(self, kind: str) -> Callable[[Consumer, list[TopicPartition]], None]:
        def callback(_: Consumer, partitions: list[TopicPartition]) -> None:
            self.client.tell(kind, partitions)
            if kind == "revoked" and self.commits_on_revoke:
                self.commit(asynchronous=True)
            for each in partitions:
                self.next.pop(name_of(each), None)
                self.owned.pop(name_of(each), None)
                if kind == "assigned":
                    self.owned[name_of(each)] = TopicPartition(each.topic, each.partition)

        return callback

    def poll(self) -> list[Message]:
        records = poll(self.client, self.consumer, self.draw, is_member=True)
        if records:
            self.client.tell("records", records)
        for record in records:
            name, offset = name_of(record), record.offset()
            assert offset is not None
            expected = self.next.get(name, offset)
            text = f"{name} returned offset {offset}, expected {expected}"
            expect_of_log(self.client, offset >= expected, "a consumer's offsets rise", text)
            expect_of_log(self.client, offset <= expected, "a consumer skips no record", text)
            self.next[name] = offset + 1
        return records

    def positions(self) -> list[TopicPartition]:
        known = [each for name, each in self.owned.items() if name in self.next]
        return [TopicPartition(one.topic, one.partition, self.next[name_of(one)]) for one in known]

    def commit(self, asynchronous: bool) -> None:
        if not (offsets := self.positions()):
            return
        with self.client.call("commit", 0 if asynchronous else None, [OTHER]):
            if asynchronous:
                self.consumer.commit(offsets=offsets)
            else:
                self.consumer.commit(offsets=offsets, asynchronous=False)

    def seek(self, place: TopicPartition) -> bool:
        # The partition must be fetched already, which the application cannot know.
        with self.client.call("seek", None, ["_STATE", OTHER]) as call:
            self.consumer.seek(place)
            self.next.pop(name_of(place), None)
            if place.offset >= 0:
                self.next[name_of(place)] = place.offset
        return call.failure is None

    def look_up(self, place: TopicPartition) -> None:
        timeout_ms = self.draw.timeout_ms()
        seconds = timeout_ms / 1000
        recent = TopicPartition(place.topic, place.partition, int(time.time() * 1000) - 2000)
        functions: dict[str, Callable[[], object]] = {
            "committed": lambda: self.consumer.committed([place], seconds),
            "get_watermark_offsets": lambda: self.consumer.get_watermark_offsets(place, seconds),
            "offsets_for_times": lambda: self.consumer.offsets_for_times([recent], seconds),
            "list_topics": lambda: self.consumer.list_topics(place.topic, seconds),
        }
        function = self.draw.choice(list(functions))
        with self.client.call(function, timeout_ms, [OTHER]):
            functions[function]()

    def pause_briefly(self, place: TopicPartition) -> None:
        with self.client.call("pause"):
            self.consumer.pause([place])
        owner = self.owned[name_of(place)]
        returned = {name_of(record) for record in self.poll()}
        if self.owned.get(name_of(place)) is owner:
            text = f"{name_of(place)} returned a record"
            self.client.expect(name_of(place) not in returned, "a paused partition is quiet", text)
        with self.client.call("resume"):
            self.consumer.resume([place])


def be_member(draw: Draw, protocol: str) -> None:
    settings = connection(draw) | fetching(draw) | membership(draw, protocol)
    settings |= {"enable.auto.commit": draw.choice(BOOLEAN)} | draw.some(
        {
            "auto.commit.interval.ms": draw.within(200, 10_000),
            # More overflows: examples/findings/librdkafka-coordinator-flood.
            "coordinator.query.interval.ms": draw.within(1000, 2_147_483),
            "isolation.level": "read_uncommitted",
        }
    )
    member = Member(draw, settings)
    member.commits_on_revoke = draw.chance(0.5)
    subscriptions = (["in"], ["in", "out"], ["^(in|out)$"])
    member.subscribe(draw.choice(subscriptions))
    steps = {"nothing": 40, "commit": 12, "look up": 6, "pause": 3, "seek": 3, "subscribe": 1}
    while member.client.lives():
        records = member.poll()
        draw.sleep(100 if records else 400)
        if not member.owned:
            continue
        place = draw.choice(list(member.owned.values()))
        match draw.choices(list(steps), list(steps.values()))[0]:
            case "commit":
                member.commit(asynchronous=draw.choice(BOOLEAN))
            case "look up":
                member.look_up(place)
            case "pause":
                member.pause_briefly(place)
            case "seek":
                back = max(0, member.next.get(name_of(place), 0) - draw.randint(0, 3))
                offset = draw.choice((back, back, OFFSET_END))
                member.seek(TopicPartition(place.topic, place.partition, offset))
            case "subscribe":
                if draw.chance(0.3):
                    with member.client.call("unsubscribe", None, ["_FATAL"]):
                        member.consumer.unsubscribe()
                member.subscribe(draw.choice(subscriptions))
    close(member.client, member.consumer)
