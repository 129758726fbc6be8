"""What the cases of share groups (KIP-932) have in common: a group with a topic of its own, and
members that each have a connection and count the epochs of their share session."""

import time

from ecosystem.differential import batches
from ecosystem.differential.cases_records import produce
from ecosystem.differential.dialogue import has_no_error

GAP, ACCEPT, RELEASE, REJECT, RENEW = range(5)
OPEN, CLOSE = 0, -1  # epochs of a session
GROUP = 32  # the type of resource
NO_FETCH = dict(max_wait_ms=0, min_bytes=0, max_bytes=0, max_records=0, batch_size=0)
# No response shows that a broker has finished what follows a closed connection or a dead letter.
SETTLE_SECONDS = 0.5


def changes(group, settings):
    configs = [dict(name=key, value=str(value)) for key, value in settings.items()]
    return [
        dict(resource_type=GROUP, resource_name=group, configs=configs, configuration_keys=None)
    ]


def partition_of(topic, *ranges, index=0):
    """An entry of a request's topics. A range is (first offset, last offset, type...)."""
    acknowledged = [
        dict(first_offset=first, last_offset=last, acknowledge_types=types)
        for first, last, *types in ranges
    ]
    return dict(
        topic_id=topic[1],
        partitions=[dict(partition_index=index, acknowledgement_batches=acknowledged)],
    )


def partitions_in(response):
    return [each for topic in response.get("responses", ()) for each in topic.get("partitions", ())]


def acquired_in(response):
    return [
        (each.get("first_offset", 0), each.get("last_offset", 0))
        for partition in partitions_in(response)
        for each in partition.get("acquired_records", ())
    ]


class Queue:
    """A topic with batches of the given `sizes`, and a share group of the same name whose member
    `first` has all partitions. The group reads from the start unless `settings` say otherwise."""

    def __init__(self, d, title, sizes=(), settings=(), partitions=1, **topic_settings):
        self.d, self.title = d, title
        self.topic = d.topic("-" + title.replace(" ", "-"), partitions, **topic_settings)
        self.group = self.topic[0]
        self.write(*sizes)
        self.configure(
            {"share.auto.offset.reset": "earliest", "share.assignment.interval.ms": 0}
            | dict(settings)
        )
        self.join(partitions)

    def ask(self, label, api, version, /, **values):
        return self.note(label, self.d.call(api, version, **values))

    def note(self, label, response):
        """A request without a label only prepares others."""
        return self.d.note(f"{self.title}, {label}", response) if label else response

    def write(self, *sizes, index=0, **more):
        for size in sizes:
            records = batches.batch(*map(batches.record, range(size)), **more)
            produce(self.d, None, self.topic, records, index=index)

    def configure(self, settings):
        def applied(response):
            values = {each["name"]: each.get("value") for each in response["results"][0]["configs"]}
            return all(values.get(key) == str(value) for key, value in settings.items())

        resources = changes(self.group, settings)
        response = self.d.call("IncrementalAlterConfigs", 1, resources=resources)
        assert has_no_error(response), response
        self.d.until(applied, "DescribeConfigs", 4, resources=resources)

    def heartbeat(self, label, epoch, member="first", **more):
        values = dict(group_id=self.group, member_id=member, member_epoch=epoch) | more
        return self.ask(label, "ShareGroupHeartbeat", 1, **values)

    def join(self, partitions=1, member="first"):
        def assigned(response):
            self.epoch = response.get("member_epoch")
            topics = (response.get("assignment") or {}).get("topic_partitions", ())
            return sum(len(each["partitions"]) for each in topics) == partitions

        values = dict(group_id=self.group, member_id=member, subscribed_topic_names=[self.topic[0]])
        self.d.until(assigned, "ShareGroupHeartbeat", 1, **values)

    def leave(self):
        self.heartbeat(None, -1)

    def offsets(self, label, version=1, topics=None):
        groups = [dict(group_id=self.group, topics=topics)]
        return self.ask(label, "DescribeShareGroupOffsets", version, groups=groups)

    def lag(self, label):
        """Leaves out the start offset, which Kafka stores one write late."""
        topics = self.offsets(None)["groups"][0]["topics"]
        self.note(label, {"lag": [each.get("lag") for each in topics[0]["partitions"]]})

    def reset(self, label, offset, index=0, **more):
        partitions = [dict(partition_index=index, start_offset=offset)]
        topics = [dict(topic_name=self.topic[0], partitions=partitions)]
        values = dict(group_id=self.group, topics=topics) | more
        return self.ask(label, "AlterShareGroupOffsets", 0, **values)

    def delete_records(self, offset):
        topics = [dict(name=self.topic[0], partitions=[dict(offset=offset)])]
        self.d.call("DeleteRecords", 2, topics=topics, timeout_ms=5000)

    def members(self, *names):
        return [Member(self, name) for name in names]


class Member:
    def __init__(self, queue, name="first"):
        self.queue, self.name, self.epoch = queue, name, OPEN
        self.connection = queue.d.another()

    def fetch(self, label, *ranges, version=2, **more):
        self.begin_fetch(*ranges, version=version, **more)
        return self.end_fetch(label, version)

    def poll(self, label, *ranges, **more):
        """A fetch that is not expected to find records."""
        return self.fetch(label, *ranges, **{"max_wait_ms": 200} | more)

    def take(self, label, count, **more):
        """A fetch in the mode record_limit."""
        return self.fetch(label, share_acquire_mode=1, max_records=count, **more)

    def begin_fetch(self, *ranges, version=2, **more):
        limits = dict(max_wait_ms=3000, min_bytes=1, max_records=500, batch_size=500)
        self._send("ShareFetch", version, ranges, limits | more)

    def end_fetch(self, label, version=2):
        """Of the batches only the offsets and the checksums are compared."""
        response = self.connection.receive("ShareFetch", version)
        for partition in partitions_in(response):
            if partition.get("records"):
                partition["batches"] = " ".join(
                    f"{each['base']}-{each['base'] + each['last']}" + "?" * (not each["intact"])
                    for each in batches.describe(partition.pop("records"))
                )
        return self.queue.note(label, response)

    def acknowledge(self, label, *ranges, version=2, **more):
        self._send("ShareAcknowledge", version, ranges, more)
        return self.queue.note(label, self.connection.receive("ShareAcknowledge", version))

    def disconnect(self):
        self.connection.close()
        time.sleep(SETTLE_SECONDS)

    def _send(self, api, version, ranges, more):
        """`epoch` in `more` replaces the session's next epoch, and later requests go on from it."""
        epoch = more.pop("epoch", self.epoch)
        self.epoch = epoch + 1
        values = dict(
            group_id=self.queue.group,
            member_id=self.name,
            share_session_epoch=epoch,
            topics=[partition_of(self.queue.topic, *ranges)],
        )
        self.connection.send(api, version, **values | more)
