"""Sends the few requests of `./dev bench stalls` without a client library, which would add requests
of its own, such as one for the metadata of all topics."""

import struct

from clusters import TIMEOUT_SECONDS, Failed
from security import call

PRODUCE, METADATA, CREATE_TOPICS, DELETE_TOPICS = 0, 3, 19, 20
ELECT_LEADERS, ALTER_CONFIGS, REASSIGN = 43, 44, 45
TOPIC, BROKER = 2, 4  # the resources that have settings
TIMEOUT = struct.pack(">i", TIMEOUT_SECONDS * 1000)
NULL_TEXT, NULL_ARRAY = b"\xff" * 2, b"\xff" * 4


def text(value):
    return struct.pack(">h", len(value)) + value.encode()


def array(items):
    return struct.pack(">i", len(items)) + b"".join(items)


def numbers(values):
    return [struct.pack(">i", value) for value in values]


def require(holds, what, response):
    if not holds:
        raise Failed(f"{what} has failed: {response[:200]!r}")


def create_topics(connection, replicas_by_name):
    """Each topic gets one partition and two settings."""
    settings = array(
        [text("retention.ms") + text("86400000"), text("cleanup.policy") + text("delete")]
    )
    topics = [
        text(name)
        + struct.pack(">ih", -1, -1)
        + array([struct.pack(">i", 0) + array(numbers(replicas))])
        + settings
        for name, replicas in replicas_by_name.items()
    ]
    response = call(connection, CREATE_TOPICS, 2, array(topics) + TIMEOUT + b"\0")
    require(response.count(b"\0\0" + NULL_TEXT) == len(topics), "creating topics", response)


def delete_topics(connection, names):
    response = call(connection, DELETE_TOPICS, 1, array([text(name) for name in names]) + TIMEOUT)
    expected = array([text(name) + b"\0\0" for name in names])
    require(response[4:] == expected, "deleting topics", response)


def set_config(connection, resource, name, key, value):
    edit = text(key) + b"\0" + text(str(value))
    body = array([bytes([resource]) + text(name) + array([edit])]) + b"\0"
    response = call(connection, ALTER_CONFIGS, 0, body)
    require(response[8:10] == b"\0\0", f"setting {key}", response)


def reassign(connection, topic, replicas):
    """Gives partition 0 these replicas. The request has compact lengths and tagged fields."""
    partition = struct.pack(">iB", 0, len(replicas) + 1) + b"".join(numbers(replicas))
    topics = bytes([2, len(topic) + 1]) + topic.encode() + b"\2" + partition + b"\0\0"
    response = call(connection, REASSIGN, 0, b"\0" + TIMEOUT + topics + b"\0")
    require(response[5:7] == response[-6:-4] == b"\0\0", "a reassignment", response)


def elect_preferred(connection, topic=None):
    """Without a topic, the election is for all partitions."""
    topics = array([text(topic) + array(numbers([0]))]) if topic else NULL_ARRAY
    response = call(connection, ELECT_LEADERS, 1, b"\0" + topics + TIMEOUT)
    is_elected = not topic or response.endswith(b"\0\0" + NULL_TEXT)
    require(response[4:6] == b"\0\0" and is_elected, "an election", response)


def describe_all_topics(connection):
    call(connection, METADATA, 1, NULL_ARRAY)


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    return crc ^ 0xFFFFFFFF


def small_write(topic):
    """Returns a function that writes one record to partition 0 on a connection, and returns whether
    it was acknowledged."""
    record = bytes([14, 0, 0, 0, 1, 2, ord("v"), 0])  # no key, and a value of one byte
    checked = struct.pack(">hiqqqhii", 0, 0, -1, -1, -1, -1, -1, 1) + record
    counted = struct.pack(">ibI", -1, 2, crc32c(checked)) + checked
    batch = struct.pack(">qi", 0, len(counted)) + counted
    topics = array([text(topic) + array([struct.pack(">ii", 0, len(batch)) + batch])])
    body = NULL_TEXT + struct.pack(">h", -1) + TIMEOUT + topics
    error_at = 14 + len(topic)
    return lambda connection: call(connection, PRODUCE, 3, body)[error_at:][:2] == b"\0\0"
