"""Tests transactions of both versions of the protocol (KIP-98, KIP-890)."""

from ecosystem.differential.batches import TRANSACTIONAL, batch
from ecosystem.differential.cases_groups import offsets_of, settle
from ecosystem.differential.cases_records import ABSENT, fetch, list_offsets, produce


def begin(d, name):
    """Returns the fields that name the producer in requests."""
    given = d.ask(
        f"{name} begins", "InitProducerId", 4, transactional_id=name, transaction_timeout_ms=60_000
    )
    return dict(
        transactional_id=name,
        producer_id=given["producer_id"],
        producer_epoch=given.get("producer_epoch", 0),
    )


def add(d, label, producer, topics, version=3):
    d.ask(
        label,
        "AddPartitionsToTxn",
        version,
        **{f"v3_and_below_{key}": value for key, value in producer.items()},
        v3_and_below_topics=[dict(name=name, partitions=partitions) for name, partitions in topics],
    )


def write(d, label, producer, topic, version, sequence=0, **more):
    records = batch(
        attributes=TRANSACTIONAL,
        producer=(producer["producer_id"], producer["producer_epoch"], sequence),
    )
    produce(
        d,
        label,
        topic,
        records,
        version,
        **{"transactional_id": producer["transactional_id"]} | more,
    )


def end(d, label, producer, committed, version):
    """Returns when the markers are written."""
    response = d.ask(label, "EndTxn", version, committed=committed, **producer)
    d.until(
        lambda state: "Prepare" not in str(state),
        "DescribeTransactions",
        0,
        transactional_ids=[producer["transactional_id"]],
    )
    return response


def first_version(d):
    topic = d.topic()
    for label, name, timeout in [
        ("an empty id", "", 1000),
        ("no timeout", "a", 0),
        ("too long a timeout", "a", 1 << 30),
    ]:
        d.ask(label, "InitProducerId", 4, transactional_id=name, transaction_timeout_ms=timeout)
    producer = begin(d, "first")
    end(d, "a commit of nothing", producer, True, 3)
    end(d, "an abort of nothing", producer, False, 3)
    for version in (9, 11):
        write(d, f"a partition that was not added, version {version}", producer, topic, version)
    write(d, "a batch without the transactional id", producer, topic, 9, transactional_id=None)
    write(
        d, "a batch with an unknown transactional id", producer, topic, 9, transactional_id="absent"
    )
    add(d, "an unknown topic is added", producer, [(topic[0], [0]), ("absent", [0])])
    for label, more in [
        ("another producer", {"producer_id": 999_999}),
        ("another epoch", {"producer_epoch": 5}),
        ("an unknown id", {"transactional_id": "absent"}),
    ]:
        for version in (1, 3):
            add(
                d, f"{label} adds in version {version}", producer | more, [(topic[0], [0])], version
            )
            d.ask(f"{label} ends in version {version}", "EndTxn", version, **producer | more)
        d.ask(f"{label} adds offsets", "AddOffsetsToTxn", 3, group_id="g", **producer | more)
    add(d, "no partition is added", producer, [(topic[0], [])])
    d.ask("open without partitions", "DescribeTransactions", 0, transactional_ids=["first"])
    end(d, "a commit without partitions", producer, True, 3)
    for sequence, committed in enumerate((True, False)):
        add(d, f"added {sequence}", producer, [(topic[0], [0])])
        write(d, f"written {sequence}", producer, topic, 9, sequence)
        fetch(d, f"open {sequence}", topic, 2 * sequence, isolation_level=1)
        list_offsets(d, f"the stable end {sequence}", topic, -1, isolation_level=1)
        d.ask(
            f"described {sequence}",
            "DescribeTransactions",
            0,
            transactional_ids=["first", "absent", ""],
        )
        end(d, f"ended {sequence}", producer, committed, 3)
        end(d, f"ended again {sequence}", producer, committed, 3)
        end(d, f"ended the other way {sequence}", producer, not committed, 3)
    for version in (4, 18):
        fetch(d, f"markers in version {version}", topic, 0, version, isolation_level=1)
    fetch(d, "markers, uncommitted", topic)
    d.ask(
        "the producers", "DescribeProducers", 0, topics=[dict(name=topic[0], partition_indexes=[0])]
    )
    d.ask(
        "listed",
        "ListTransactions",
        2,
        state_filters=["CompleteAbort", "x"],
        producer_id_filters=[producer["producer_id"]],
    )
    d.ask("listed by a pattern", "ListTransactions", 2, transactional_id_pattern="fir.t")
    d.ask("listed by a bad pattern", "ListTransactions", 2, transactional_id_pattern="(")
    for label in ("its own epoch is raised", "that is repeated"):
        d.ask(label, "InitProducerId", 4, transaction_timeout_ms=60_000, **producer)
    for version in (3, 4):
        d.ask(
            f"a wrong epoch in version {version}",
            "InitProducerId",
            version,
            transaction_timeout_ms=60_000,
            **producer | {"producer_epoch": 9},
        )


def second_version(d):
    topic, producer = d.topic(), begin(d, "second")
    end(d, "a commit of nothing", producer, True, 5)
    producer["producer_epoch"] = end(d, "an abort of nothing", producer, False, 5)["producer_epoch"]
    write(d, "a first sequence of 1", producer, topic, 12, 1)
    write(d, "written", producer, topic, 12)
    produce(
        d,
        "a plain batch meanwhile",
        topic,
        batch(producer=(producer["producer_id"], producer["producer_epoch"], 1)),
        12,
    )
    end(d, "committed", producer, True, 5)
    end(d, "committed again", producer, True, 5)
    end(d, "aborted after that", producer, False, 5)
    write(d, "a late batch", producer, topic, 12, 1)
    fetch(d, "the marker", topic, isolation_level=1)


def pending(d):
    """Offsets in transactions."""
    topic, producer, member = d.topic(), begin(d, "pending"), settle(d, "pending members")

    def commit(label, version, which=topic, **more):
        d.ask(
            label,
            "TxnOffsetCommit",
            version,
            topics=offsets_of(which),
            **{"group_id": "pending"} | producer | more,
        )

    for version in (3, 4):
        commit(f"a group that was not added, version {version}", version)
    for version in (5, 6):
        commit(f"version {version}", version)
        commit(f"an unknown topic in version {version}", version, ABSENT)
        commit(
            f"a generation of an unknown group in version {version}",
            version,
            group_id="x",
            generation_id_or_member_epoch=3,
        )
        commit(f"a member in version {version}", version, **member)
        commit(
            f"another generation in version {version}",
            version,
            **member | {"generation_id_or_member_epoch": 9},
        )
        commit(f"an unknown member in version {version}", version, **member | {"member_id": "m"})
        commit(f"another epoch in version {version}", version, producer_epoch=9)
    modern = dict(group_id="pending consumers", member_id="one")
    d.call(
        "ConsumerGroupHeartbeat",
        1,
        rebalance_timeout_ms=30_000,
        subscribed_topic_names=[],
        topic_partitions=[],
        **modern,
    )
    for version in (5, 6):
        commit(
            f"a later member epoch in version {version}",
            version,
            generation_id_or_member_epoch=9,
            **modern,
        )
    for label, topics in [("named", offsets_of(topic)), ("all", None)]:
        for stable in (False, True):
            d.ask(
                f"{label} offsets, stable {stable}",
                "OffsetFetch",
                7,
                group_id="pending",
                topics=topics,
                require_stable=stable,
            )
    end(d, "committed", producer, True, 5)
    d.ask(
        "offsets after the commit",
        "OffsetFetch",
        7,
        group_id="pending",
        topics=None,
        require_stable=True,
    )


CASES = first_version, second_version, pending
