"""Tests the coordinator of share groups (KIP-932): members, offsets, settings, and the requests
of other kinds of groups."""

from ecosystem.differential.cases_groups import joining, offsets_of, settle
from ecosystem.differential.cases_transactions import begin
from ecosystem.differential.queues import ACCEPT, CLOSE, OPEN, Member, Queue, changes

MEMBERS_MAX = 10


def describe(q, label, **more):
    q.ask(label, "ShareGroupDescribe", 1, **{"group_ids": [q.group]} | more)


def note_listed(q, label, version=5, **more):
    groups = q.d.call("ListGroups", version, **more).get("groups", ())
    q.note(label, {"groups": [each for each in groups if each.get("group_id") == q.group]})


def share_members(d):
    q = Queue(d, "joining")
    for label, more in [
        ("a first heartbeat", {}),
        ("no member id", {"member_id": ""}),
        ("a blank member id", {"member_id": " "}),
        ("a member id of 37", {"member_id": "m" * 37}),
        ("no group id", {"group_id": ""}),
        ("a blank group id", {"group_id": " "}),
        ("an empty rack", {"rack_id": ""}),
        ("null for topics", {"subscribed_topic_names": None}),
        ("no topics", {"subscribed_topic_names": []}),
        ("an unknown topic", {"subscribed_topic_names": ["share-absent"]}),
        ("illegal topics", {"subscribed_topic_names": ["", "a b"]}),
        ("an epoch in an unknown group", {"member_epoch": 3}),
        ("leaving no group", {"member_epoch": -1}),
        ("epoch -2", {"member_epoch": -2}),
        ("a missing byte", {"cut": 1}),
    ]:
        first = dict(group_id=f"{d.name} {label}", subscribed_topic_names=[q.topic[0]])
        q.heartbeat(label, 0, **first | more)

    q = Queue(d, "one", partitions=2)
    topics = {"subscribed_topic_names": [q.topic[0]]}
    q.heartbeat("nothing new", q.epoch)
    q.heartbeat("the same topics", q.epoch, **topics)
    q.heartbeat("a later epoch", q.epoch + 5)
    q.heartbeat("an unknown member", q.epoch, "other")
    q.heartbeat("an unknown member leaves", -1, "other")
    q.heartbeat("joined again", 0, rack_id="r", **topics)
    describe(q, "described", include_authorized_operations=True)
    describe(q, "other names", group_ids=["", "absent", "absent"])
    describe(q, "no names", group_ids=[])
    note_listed(q, "listed")
    note_listed(q, "listed in version 0", 0)
    note_listed(q, "listed by type", types_filter=["SHARE"], states_filter=["stable"])
    note_listed(q, "listed by other types", types_filter=["consumer", "classic"])
    epoch = q.heartbeat("unsubscribed", q.epoch, subscribed_topic_names=[])["member_epoch"]
    q.heartbeat("the previous epoch", q.epoch)
    q.offsets("offsets without a subscription")
    q.heartbeat("subscribed again", epoch, **topics)
    q.heartbeat("an older epoch", q.epoch)
    q.heartbeat("it leaves", -1)
    q.heartbeat("it leaves again", -1)
    describe(q, "empty")
    note_listed(q, "listed while empty")

    q = Queue(d, "many", partitions=3)
    topics, names = {"subscribed_topic_names": [q.topic[0]]}, ["first"]
    while len(names) < MEMBERS_MAX:
        names.insert(0, str(len(names)))
        assignments = [q.heartbeat(None, 0, name, **topics)["assignment"] for name in names]
        held = [each["topic_partitions"][0]["partitions"] for each in assignments]
        shares = [sum(index in each for each in held) for index in range(3)]
        q.note(f"{len(names)} members", {"sizes": list(map(len, held)), "shares": shares})
    q.heartbeat("one too many", 0, "late", **topics)


def share_offsets(d):
    def delete(q, label, names, **more):
        topics = [dict(topic_name=name) for name in names]
        q.ask(label, "DeleteShareGroupOffsets", 0, **dict(group_id=q.group, topics=topics) | more)

    q, other = Queue(d, "described", [5, 5], partitions=2), d.topic()[0]
    one = Member(q)
    one.fetch(None)
    one.acknowledge(None, (0, 1, ACCEPT))
    one.acknowledge(None, (5, 5, ACCEPT))
    for version in (0, 1):
        q.offsets(f"version {version}", version)
    for label, name, partitions in [
        ("by name", q.topic[0], [0, 1]),
        ("no partitions", q.topic[0], []),
        ("partition -1", q.topic[0], [-1]),
        ("another topic", other, [0]),
        ("an unknown topic", "share-absent", [0]),
    ]:
        q.offsets(label, topics=[dict(topic_name=name, partitions=partitions)])
    q.offsets("no topics", topics=[])
    q.ask("no groups", "DescribeShareGroupOffsets", 1)
    for q.group in ("absent", ""):
        q.offsets(f"group '{q.group}'")
        q.offsets(f"group '{q.group}' by name", topics=[dict(topic_name=other, partitions=[0])])

    q = Queue(d, "reset", [5, 5])
    one = Member(q)
    one.fetch(None)
    one.acknowledge(None, (0, 6, ACCEPT))
    q.reset("with a member", 0)
    one.acknowledge(None, epoch=CLOSE)
    q.leave()
    one.disconnect()
    for offset in (99, -1, -2, 3):
        q.reset(f"to {offset}", offset)
        q.offsets(f"at {offset}")
    one.fetch("fetched")
    q.reset("with records in flight", 1)
    one.acknowledge("from before the reset", (3, 9, ACCEPT))
    one.fetch("fetched again")
    q.reset("partition 9", 0, 9)
    q.reset("partition -1", 0, -1)
    q.reset("no topics", 0, topics=[])
    q.reset("no group id", 0, group_id="")
    topics = [dict(topic_name=name, partitions=[{}]) for name in (other, "share-absent")]
    q.reset("another and an unknown topic", 0, topics=topics)
    q.offsets("at the end")
    q.group += "-new"
    q.reset("a new group", 12)
    describe(q, "the new group")
    Member(q).poll("fetched past the end")
    q.write(5)
    Member(q, "second").fetch("the log has grown")

    for title in ("offsets deleted", "group deleted"):
        q = Queue(d, title, [3])
        one = Member(q)
        one.fetch(None)
        one.acknowledge(None, (0, 2, ACCEPT), epoch=CLOSE)
        one.disconnect()
        for label in ("with a member", "empty", "again"):
            if title == "group deleted":
                q.ask(label, "DeleteGroups", 2, groups_names=[q.group])
            else:
                delete(q, label, [q.topic[0], other, "share-absent"])
            q.leave()
        q.offsets("offsets")
        note_listed(q, "listed")
        one.poll("fetched")
        q.join()
        one.fetch("fetched after a join", epoch=OPEN)
    q.leave()
    delete(q, "no topics", [])
    for group in ("absent", ""):
        delete(q, f"offsets of group '{group}'", [other], group_id=group)


def share_kinds(d):
    q = Queue(d, "share")
    named, offsets = {"group_id": q.group}, {"topics": offsets_of(q.topic)}
    member = named | {"member_id": "first"}
    consumer = dict(
        rebalance_timeout_ms=30_000, subscribed_topic_names=[q.topic[0]], topic_partitions=[]
    )
    producer = begin(d, d.name)
    for state in ("stable", "empty"):
        for api, version, values in [
            ("DescribeGroups", 5, {"groups": [q.group]}),
            ("DescribeGroups", 6, {"groups": [q.group]}),
            ("ConsumerGroupDescribe", 1, {"group_ids": [q.group]}),
            ("Heartbeat", 4, member),
            ("SyncGroup", 3, member),
            ("LeaveGroup", 5, named | {"members": [member]}),
            ("OffsetCommit", 8, named | offsets),
            ("OffsetCommit", 9, member | offsets | {"generation_id_or_member_epoch": q.epoch}),
            ("TxnOffsetCommit", 5, named | offsets | producer),
            ("OffsetFetch", 9, {"groups": [named | offsets]}),
            ("OffsetDelete", 0, named | offsets),
            ("ConsumerGroupHeartbeat", 1, member | consumer),
            ("JoinGroup", 3, joining(q.group)),
        ]:
            q.ask(f"{api} {version} while {state}", api, version, **values)
        q.leave()
    d.call("EndTxn", 5, **producer)

    settle(d, f"{d.name} classic")
    d.call("OffsetCommit", 9, group_id=f"{d.name} simple", **offsets)
    for epoch in (0, -1):
        values = dict(group_id=f"{d.name} empty consumer", member_id="m", member_epoch=epoch)
        d.call("ConsumerGroupHeartbeat", 1, **values | consumer)
    for kind in ("classic", "simple", "empty consumer"):
        q.title, q.group = kind, f"{d.name} {kind}"
        describe(q, "described")
        q.offsets("offsets")
        Member(q).poll("fetched")
        topics = [dict(topic_name=q.topic[0])]
        q.ask("offsets deleted", "DeleteShareGroupOffsets", 0, group_id=q.group, topics=topics)
        q.reset("reset", 0)
        q.heartbeat("joined", 0, subscribed_topic_names=[q.topic[0]])

    for key in ("g:BwcHBwcHBwcHBwcHBwcHBw:0", "g"):
        d.ask(f"the coordinator of {key}", "FindCoordinator", 6, key_type=2, coordinator_keys=[key])


def share_settings(d):
    durations = ("", ":", ":PT1H", ":P2DT3M0.5S", ":pt1h", ":PT0S", ":-PT1H", ":P1M", ":P", ":1")
    for key, values in {
        "share.record.lock.duration.ms": (999, 1000, 60_000, 60_001, "x"),
        "share.delivery.count.limit": (1, 2, 10, 11),
        "share.partition.max.record.locks": (99, 100, 4000, 4001),
        "share.session.timeout.ms": (44_999, 45_000, 60_000, 60_001),
        "share.heartbeat.interval.ms": (4999, 5000, 15_000, 15_001),
        "share.assignment.interval.ms": (-1, 0, 15_000, 15_001),
        "share.auto.offset.reset": (
            "none",
            "EARLIEST",
            "",
            *(f"by_duration{x}" for x in durations),
        ),
        "share.isolation.level": ("read_committed", "READ_COMMITTED", ""),
        "share.renew.acknowledge.enable": ("FALSE", "no"),
        "errors.deadletterqueue.topic.name": ("", "dlq.absent", "plain", "__internal", "dlq. x"),
        "share.unknown": (1,),
    }.items():
        for value in values:
            resources = changes(d.name, {key: value})
            d.ask(
                f"{key}={value}",
                "IncrementalAlterConfigs",
                1,
                resources=resources,
                validate_only=True,
            )

    q = Queue(d, "set", settings={"share.heartbeat.interval.ms": 7000})
    q.note("the interval", {"interval": q.heartbeat(None, q.epoch)["heartbeat_interval_ms"]})
    described = d.call("DescribeConfigs", 4, resources=changes(q.group, {}))["results"][0]
    for each in described["configs"]:
        if each["name"].startswith(("share.", "errors.")):
            q.note(each["name"], each)

    versions = d.call("ApiVersions", 4, client_software_name="case", client_software_version="1")
    for kind in ("supported_features", "finalized_features"):
        d.note(kind, {kind: [each for each in versions[kind] if each["name"] == "share.version"]})
    for level in (0, 2, 3):
        update = dict(feature="share.version", max_version_level=level)
        d.ask(f"level {level}", "UpdateFeatures", 2, feature_updates=[update], validate_only=True)


CASES = share_members, share_offsets, share_kinds, share_settings
