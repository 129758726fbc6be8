"""Tests how a broker handles malformed bytes, and the minimal request of each API."""

import struct

from ecosystem.differential.messages import Raw, tags

# The APIs of clients that both systems serve, with their oldest and their newest common version.
APIS = {
    "Produce": (3, 13),
    "Fetch": (4, 18),
    "ListOffsets": (1, 11),
    "Metadata": (1, 13),
    "OffsetCommit": (2, 10),
    "OffsetFetch": (1, 10),
    "FindCoordinator": (0, 6),
    "JoinGroup": (0, 9),
    "Heartbeat": (0, 4),
    "LeaveGroup": (0, 5),
    "SyncGroup": (0, 5),
    "DescribeGroups": (0, 6),
    "CreateTopics": (2, 7),
    "DeleteTopics": (1, 6),
    "DeleteRecords": (0, 2),
    "InitProducerId": (0, 5),
    "OffsetForLeaderEpoch": (2, 4),
    "AddPartitionsToTxn": (0, 3),
    "AddOffsetsToTxn": (0, 4),
    "EndTxn": (0, 5),
    "WriteTxnMarkers": (1, 2),
    "TxnOffsetCommit": (0, 6),
    "DescribeConfigs": (1, 4),
    "AlterConfigs": (0, 2),
    "AlterReplicaLogDirs": (1, 2),
    "DescribeLogDirs": (1, 4),
    "CreatePartitions": (0, 3),
    "DeleteGroups": (0, 2),
    "ElectLeaders": (0, 2),
    "IncrementalAlterConfigs": (0, 1),
    "AlterPartitionReassignments": (0, 1),
    "ListPartitionReassignments": (0,),
    "OffsetDelete": (0,),
    "DescribeCluster": (0, 2),
    "DescribeProducers": (0,),
    "DescribeTransactions": (0,),
    "ConsumerGroupHeartbeat": (0, 1),
    "ConsumerGroupDescribe": (0, 1),
}
UNKNOWN_TAGS = tags((77, b"abc"), (500, b""))


def skeleton(fields, name):
    """Each array has one element, each structure has unknown tags, and all else that may be null is
    null."""

    def value(field):
        if field.members:
            return (
                [skeleton(field.members, name)] if field.is_array else skeleton(field.members, name)
            )
        if field.nullable:
            return None
        one = (
            name
            if field.kind == "string"
            else bytes([7] * 16)
            if field.kind == "uuid"
            else field.default
        )
        return [one or 0] if field.is_array else one

    return {field.name: value(field) for field in fields} | {"tags": UNKNOWN_TAGS}


def empty(d):
    for api, versions in APIS.items():
        for version in versions:
            d.ask(f"{api} {version}", api, version, acks=1, replica_id=-1, spare=b"\0\1\2")


def nulls(d):
    for api, versions in APIS.items():
        for version in versions:
            values = skeleton(d.messages.request(api, version).fields, f"{api}-{version}")
            d.ask(
                f"{api} {version}",
                api,
                version,
                header_tags=UNKNOWN_TAGS,
                **values
                | dict(acks=1, replica_id=-1, allow_auto_topic_creation=False, timeout_ms=5000),
            )


def decoder(d):
    def metadata(label, version, **values):
        response = d.call("Metadata", version, **{"allow_auto_topic_creation": False} | values)
        d.note(
            label, {"listed": bool(response.get("topics"))} if "brokers" in response else response
        )

    metadata("all topics as librdkafka asks for them", 13, topics=Raw(bytes(4)))
    metadata("an array of length -2", 4, topics=Raw(struct.pack(">i", -2)))
    metadata("a compact array of a negative length", 9, topics=Raw(b"\xff\xff\xff\xff\x0f"))
    metadata("a length in five bytes", 9, topics=Raw(b"\x81\x80\x80\x80\x00"))
    metadata("a length with bits beyond the 32nd", 9, topics=Raw(b"\x81\x80\x80\x80\x70"))
    metadata("a length in six bytes", 9, topics=Raw(b"\x81\x80\x80\x80\x80\x00"))
    metadata("more elements than bytes", 4, topics=Raw(struct.pack(">i", 1000)))
    metadata("a null client id", 4, client_id=b"\xff\xff")
    metadata("a client id of length -2", 4, client_id=b"\xff\xfe")
    metadata("a client id that is no UTF-8", 4, client_id=b"\0\2\xff\xfe")
    metadata("a boolean of 2", 8, include_topic_authorized_operations=Raw(b"\2"))
    metadata("tags out of order and twice", 9, tags=tags((9, b"a"), (3, b"b"), (3, b"c")))
    metadata("a negative count of tags", 9, tags=Raw(b"\xff\xff\xff\xff\x0f"))
    metadata("a tag that is cut", 9, tags=Raw(b"\1\5\7a"))
    metadata("no tags at the end", 9, cut=1)
    metadata("a null where none may be", 4, topics=[dict(name=None)])
    metadata("a long tail", 4, spare=bytes(100_000))
    d.ask("a string of length -2", "InitProducerId", 1, transactional_id=Raw(b"\xff\xfe"))
    d.ask(
        "records of length -2",
        "Produce",
        7,
        acks=1,
        topic_data=[dict(name="absent", partition_data=[dict(records=Raw(struct.pack(">i", -2)))])],
    )
    d.ask("a known tag with spare bytes", "Fetch", 12, tags=Raw(b"\1\0\3\0ab"))
    d.ask("a known tag with too small a size", "Fetch", 12, tags=Raw(b"\1\0\0\0"))
    d.ask("a name that is no UTF-8", "DescribeGroups", 4, groups=["\udcff"])
    for label, frame in [
        ("an unknown API", struct.pack(">hhih", 999, 0, 7, -1)),
        ("an empty frame", b""),
        ("an unknown version", struct.pack(">hhih", 3, 99, 7, -1)),
        ("ApiVersions of the future", struct.pack(">hhih", 18, 99, 7, -1) + bytes(9)),
        ("ApiVersions of version -1", struct.pack(">hhih", 18, -1, 7, -1)),
    ]:
        d.send_frame(frame)
        response = d.receive("ApiVersions", 0)
        d.note(
            label,
            response | {"api_keys": [each["api_key"] for each in response.get("api_keys", ())]},
        )


def versions(d):
    response = d.call(
        "ApiVersions", 4, client_software_name="case", client_software_version="1", spare=b"\0"
    )
    served = {d.messages.name_of(each.pop("api_key", 0)): each for each in response["api_keys"]}
    d.note("APIs", served)
    d.note("features", {each.pop("name"): each for each in response["finalized_features"]})
    for label, name in [("a name with a blank", "a b"), ("no name", "")]:
        response = d.call("ApiVersions", 3, client_software_name=name, client_software_version="1")
        d.note(label, {"error_code": response.get("error_code", 0)})


CASES = empty, nulls, decoder, versions
