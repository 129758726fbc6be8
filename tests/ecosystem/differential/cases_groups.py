"""Tests both kinds of groups, and their offsets."""

import contextlib
import struct

from ecosystem.differential.cases_records import ABSENT
from ecosystem.differential.dialogue import Dialogue


def subscription(topic, version=0, rest=b""):
    return (
        struct.pack(">hih", version, 1, len(topic)) + topic.encode() + struct.pack(">i", -1) + rest
    )


def joining(group, metadata=b"m", **more):
    return (
        dict(
            group_id=group,
            session_timeout_ms=30_000,
            rebalance_timeout_ms=30_000,
            protocol_type="consumer",
            protocols=[dict(name="range", metadata=metadata)],
        )
        | more
    )


def settle(d, group, metadata=b"m", version=3, **more):
    """Makes a stable group of one member. Returns the fields that name that member in requests."""
    joined = d.call("JoinGroup", version, **joining(group, metadata, **more))
    member = dict(
        group_id=group,
        member_id=joined["member_id"],
        generation_id=joined["generation_id"],
        generation_id_or_member_epoch=joined["generation_id"],
    )
    d.note(f"{group} has formed", joined)
    d.call(
        "SyncGroup",
        3,
        assignments=[dict(member_id=joined["member_id"], assignment=b"mine")],
        **member,
    )
    return member


def offsets_of(topic, **partition):
    return [
        dict(
            name=topic[0],
            topic_id=topic[1],
            partitions=[dict(committed_offset=5) | partition],
            partition_indexes=[0],
        )
    ]


def offsets(d):
    topic = d.topic(partitions=2)

    def commit_and_fetch(label, version=9, which=topic, more=(), **partition):
        group = {"group_id": f"offsets {label}"} | dict(more)
        d.ask(label, "OffsetCommit", version, topics=offsets_of(which, **partition), **group)
        d.ask(
            f"{label}, read",
            "OffsetFetch",
            version,
            groups=[group | {"topics": None}],
            topics=None,
            **group,
        )

    for version in (2, 5, 8, 10):
        commit_and_fetch(
            f"version {version}", version, committed_leader_epoch=3, committed_metadata="text"
        )
        commit_and_fetch(f"an unknown topic in version {version}", version, ABSENT)
        commit_and_fetch(
            f"a generation in version {version}", version, more={"generation_id_or_member_epoch": 4}
        )
        wanted = {"group_id": "offsets version 2", "topics": offsets_of(topic) + offsets_of(ABSENT)}
        d.ask(
            f"named topics in version {version}", "OffsetFetch", version, groups=[wanted], **wanted
        )
    commit_and_fetch("an id of zeros", 10, ("", bytes(16)))
    commit_and_fetch("an unknown partition", partition_index=9)
    commit_and_fetch("an unknown partition in version 10", 10, partition_index=9)
    commit_and_fetch("a negative offset", committed_offset=-7)
    commit_and_fetch("an empty group id", more={"group_id": ""})
    commit_and_fetch("a member without a generation", more={"member_id": "m"})
    for label, text in [
        ("null", None),
        ("4096 letters", "a" * 4096),
        ("4097 letters", "a" * 4097),
        ("4096 letters of two bytes", "\xe9" * 4096),
        ("4096 letters of three bytes", "\u20ac" * 4096),
        ("2048 letters of four bytes", "\U0001f600" * 2048),
        ("2049 letters of four bytes", "\U0001f600" * 2049),
    ]:
        commit_and_fetch(f"a text of {label}", committed_metadata=text)
    simple = "offsets version 2"
    d.ask(
        "a group that only commits",
        "DescribeGroups",
        6,
        groups=[simple],
        include_authorized_operations=True,
    )
    d.ask(
        "the same as a consumer group", "ConsumerGroupDescribe", 1, group_ids=[simple, "", "absent"]
    )
    d.ask(
        "deleted", "OffsetDelete", 0, group_id=simple, topics=offsets_of(topic) + offsets_of(ABSENT)
    )
    d.ask(
        "deleted of an unknown group",
        "OffsetDelete",
        0,
        group_id="absent",
        topics=offsets_of(topic),
    )
    d.ask("groups deleted", "DeleteGroups", 2, groups_names=["offsets version 5", "absent", ""])
    for version in (0, 5, 6):
        d.ask(
            f"unknown groups in version {version}", "DescribeGroups", version, groups=["absent", ""]
        )
    for kind in (0, 1, 2, 9):
        d.ask(
            f"coordinators of type {kind}",
            "FindCoordinator",
            4,
            key_type=kind,
            coordinator_keys=["a", ""],
        )


def classic(d):
    topic = d.topic()
    for label, more in [
        ("a short session", {"session_timeout_ms": 1}),
        ("a long session", {"session_timeout_ms": 1 << 30}),
        ("no protocols", {"protocols": []}),
        ("no type", {"protocol_type": ""}),
        ("an unknown member", {"member_id": "m"}),
        ("a first join", {}),
    ]:
        for version in (5, 9):
            d.ask(
                f"{label} in version {version}",
                "JoinGroup",
                version,
                **joining(f"classic {label} {version}") | more,
            )
    member = settle(d, "classic")
    for label, more in [
        ("as it is", {}),
        ("of an unknown member", {"member_id": "m"}),
        ("of another generation", {"generation_id": 9, "generation_id_or_member_epoch": 9}),
        ("of an unknown group", {"group_id": "x"}),
        ("of an unknown instance", {"group_instance_id": "i"}),
        (
            "of no member",
            {"member_id": "", "generation_id": -1, "generation_id_or_member_epoch": -1},
        ),
    ]:
        d.ask(f"a heartbeat {label}", "Heartbeat", 4, **member | more)
        d.ask(
            f"a sync {label}",
            "SyncGroup",
            5,
            protocol_type="consumer",
            protocol_name="range",
            **member | more,
        )
        d.ask(f"a commit {label}", "OffsetCommit", 9, topics=offsets_of(topic), **member | more)
    d.ask(
        "a sync with another protocol",
        "SyncGroup",
        5,
        protocol_type="consumer",
        protocol_name="other",
        **member,
    )
    d.ask("another type", "JoinGroup", 3, **joining("classic", protocol_type="connect"))
    d.ask("another protocol", "JoinGroup", 3, **joining("classic", protocols=[dict(name="other")]))
    d.ask("stable", "DescribeGroups", 5, groups=["classic"])
    d.ask("deleted with a member", "DeleteGroups", 2, groups_names=["classic"])
    with contextlib.closing(Dialogue(d.address, d.messages, d.name)) as second:
        second.send("JoinGroup", 3, **joining("classic", b"n"))
        d.until(
            lambda response: "Preparing" in str(response), "DescribeGroups", 5, groups=["classic"]
        )
        d.ask("preparing", "DescribeGroups", 5, groups=["classic"])
        for api in ("Heartbeat", "SyncGroup", "OffsetCommit"):
            d.ask(f"{api} while preparing", api, 3, topics=offsets_of(topic), **member)
        joined = d.ask(
            "the leader joins again",
            "JoinGroup",
            9,
            **joining("classic", member_id=member["member_id"]),
        )
        other = d.note("the second member", second.receive("JoinGroup", 3))["member_id"]
    member |= dict.fromkeys(
        ("generation_id", "generation_id_or_member_epoch"), joined["generation_id"]
    )
    d.ask("completing", "DescribeGroups", 5, groups=["classic"])
    for api in ("Heartbeat", "OffsetCommit", "SyncGroup"):
        d.ask(f"{api} while completing", api, 3, topics=offsets_of(topic), **member)
    d.ask("an unknown member leaves", "LeaveGroup", 2, group_id="classic", member_id="m")
    d.ask(
        "a member of an unknown group leaves",
        "LeaveGroup",
        5,
        group_id="absent",
        members=[dict(member_id="m")],
    )
    d.ask(
        "all leave",
        "LeaveGroup",
        5,
        group_id="classic",
        members=[dict(member_id=each) for each in (member["member_id"], other, "m", "")],
    )
    d.ask("empty", "DescribeGroups", 5, groups=["classic"])
    for label, more in [
        ("by state", {"states_filter": ["EMPTY"]}),
        ("by an unknown type", {"types_filter": ["x"]}),
    ]:
        listed = d.call("ListGroups", 5, spare=b"\0", **more).get("groups", [])
        d.note(
            f"listed {label}",
            {"groups": [each for each in listed if each.get("group_id") == "classic"]},
        )


def static(d):
    old = settle(d, "static", version=5, group_instance_id="i") | {"group_instance_id": "i"}
    d.ask("the leader returns", "JoinGroup", 9, **joining("static", group_instance_id="i"))
    d.ask("it returns in version 5", "JoinGroup", 5, **joining("static", group_instance_id="i"))
    d.ask("its old heartbeat", "Heartbeat", 4, **old)
    d.ask("its old join", "JoinGroup", 9, **joining("static") | old)
    d.ask("its old leave", "LeaveGroup", 5, group_id="static", members=[old])
    d.ask(
        "removed by its instance",
        "LeaveGroup",
        5,
        group_id="static",
        members=[dict(group_instance_id="i")],
    )


def subscriptions(d):
    """Offsets of a topic that no member reads can be deleted, if the coordinator understands what
    the members read."""
    read, unread = d.topic(), d.topic("-unread")
    for label, metadata in [
        ("version 0", subscription(read[0])),
        ("spare bytes", subscription(read[0], 0, b"abc")),
        ("version 3 with the fields of 0", subscription(read[0], 3)),
        ("version 9", subscription(read[0], 9, struct.pack(">iihb", 0, -1, -1, 7))),
        ("version -1", subscription(read[0], -1)),
        ("nonsense", b"m"),
        ("user data of length -2", subscription(read[0])[:-1] + b"\xfe"),
    ]:
        member = settle(d, f"subscriptions {label}", metadata)
        d.ask(label, "OffsetDelete", 0, topics=offsets_of(read) + offsets_of(unread), **member)


def consumer(d):
    topic = d.topic(partitions=2)
    first = dict(
        group_id="consumer",
        member_id="one",
        rebalance_timeout_ms=30_000,
        subscribed_topic_names=[topic[0]],
        topic_partitions=[],
    )
    for label, more in [
        ("no member id", {"member_id": ""}),
        ("no group id", {"group_id": ""}),
        ("a blank group id", {"group_id": " "}),
        ("an empty instance", {"instance_id": ""}),
        ("an empty rack", {"rack_id": ""}),
        ("no timeout", {"rebalance_timeout_ms": -1}),
        ("no topics", {"subscribed_topic_names": None}),
        ("null for partitions", {"topic_partitions": None}),
        ("an unknown assignor", {"server_assignor": "x"}),
        ("a bad pattern", {"subscribed_topic_regex": "("}),
        ("an epoch in an unknown group", {"member_epoch": 3}),
        ("leaving no group", {"member_epoch": -1}),
        ("a pause without an instance", {"member_epoch": -2}),
        ("epoch -3", {"member_epoch": -3}),
    ]:
        d.ask(
            label, "ConsumerGroupHeartbeat", 1, **first | {"group_id": f"consumer {label}"} | more
        )
    d.note(
        "a first heartbeat",
        {"error_code": d.call("ConsumerGroupHeartbeat", 1, **first).get("error_code", 0)},
    )
    d.until(
        lambda response: "partitions" in str(response.get("assignment")),
        "ConsumerGroupHeartbeat",
        1,
        **first,
    )
    epoch = d.ask("joined", "ConsumerGroupHeartbeat", 1, **first)["member_epoch"]
    member = dict(group_id="consumer", member_id="one", member_epoch=epoch)
    d.ask("nothing new", "ConsumerGroupHeartbeat", 1, **member)
    d.ask("a later epoch", "ConsumerGroupHeartbeat", 1, **member | {"member_epoch": epoch + 5})
    d.ask("an unknown member", "ConsumerGroupHeartbeat", 1, **member | {"member_id": "two"})
    d.ask(
        "described",
        "ConsumerGroupDescribe",
        1,
        group_ids=["consumer"],
        include_authorized_operations=True,
    )
    d.ask("described as a classic group", "DescribeGroups", 6, groups=["consumer"])
    for label, version, claimed in [
        ("in its epoch", 10, epoch),
        ("in a later epoch", 9, epoch + 1),
        ("in version 8", 8, epoch),
    ]:
        d.ask(
            f"a commit {label}",
            "OffsetCommit",
            version,
            generation_id_or_member_epoch=claimed,
            topics=offsets_of(topic),
            **member,
        )
        d.ask(
            f"offsets {label}",
            "OffsetFetch",
            version,
            groups=[member | {"member_epoch": claimed, "topics": None}],
        )
    d.ask("it leaves", "ConsumerGroupHeartbeat", 1, **member | {"member_epoch": -1})
    d.ask(
        "a commit to the empty group",
        "OffsetCommit",
        9,
        group_id="consumer",
        topics=offsets_of(topic),
    )


CASES = offsets, classic, static, subscriptions, consumer
