"""A case's connection to one broker. It notes each response in a form that does not depend on
chance, the clock or wording."""

import io
import json
import socket
import struct
import time

from bench.versus.clusters import wait_for
from ecosystem.differential import batches
from ecosystem.differential.messages import read_unsigned, tags

TIMEOUT_SECONDS = 15
# Only that such a field is set is compared.
BY_CHANCE = {
    "host",
    "port",
    "cluster_id",
    "log_dir",
    "total_bytes",
    "usable_bytes",
    "client_host",
    "finalized_features_epoch",
}
# Each value of such a field is replaced by the number of its first appearance in the case.
NUMBERED = {"topic_id", "member_id", "leader", "producer_id"}
WORDING = {
    "error_message",
    "acknowledge_error_message",
    "batch_index_error_message",
    "documentation",
}
ORDERED = {"records", "contents", "synonyms", "record_errors", "acquired_records", "headers"}


class Dialogue:
    def __init__(self, address, messages, name):
        self.address, self.messages, self.name = address, messages, name
        self.responses, self._numbers, self._socket = {}, {}, None
        self._others = []

    def another(self):
        """One more connection, which is closed with this one."""
        self._others.append(Dialogue(self.address, self.messages, self.name))
        return self._others[-1]

    def close(self):
        for other in self._others:
            other.close()
        if self._socket:
            self._socket.close()
        self._socket = None

    def send(
        self, api, version, /, spare=b"", client_id=b"\0\4case", header_tags=tags(), cut=0, **values
    ):
        """`spare` bytes follow the message, or `cut` bytes of it are missing."""
        layout = self.messages.request(api, version)
        frame = (
            struct.pack(">hhi", layout.key, version, 7)
            + client_id
            + header_tags * layout.flexible
            + layout.write(values)
        )
        self.send_frame(frame[: len(frame) - cut] + spare)

    def send_frame(self, frame):
        if not self._socket:
            host, port = self.address.rsplit(":", 1)
            self._socket = socket.create_connection((host, int(port)), TIMEOUT_SECONDS)
        self._socket.sendall(struct.pack(">i", len(frame)) + frame)

    def receive(self, api, version):
        try:
            stream = io.BytesIO(self._read(int.from_bytes(self._read(4), "big"))[4:])
        except (ConnectionError, TimeoutError) as failure:
            self.close()
            return {"connection": "silent" if isinstance(failure, TimeoutError) else "closed"}
        layout = self.messages.response(api, version)
        if layout.flexible and api != "ApiVersions":
            read_unsigned(stream)  # the count of the header's tags, 0
        return layout.read(stream) | ({"spare": rest} if (rest := stream.read()) else {})

    def call(self, api, version, /, **values):
        """A request that only prepares others."""
        self.send(api, version, **values)
        return self.receive(api, version)

    def ask(self, label, api, version, /, **values):
        """A request whose response is compared."""
        return self.note(label, self.call(api, version, **values))

    def note(self, label, response):
        assert f"{self.name}: {label}" not in self.responses, label
        self.responses[f"{self.name}: {label}"] = self._plain("", response)
        return response

    def until(self, holds, api, version, /, **values):
        """Repeats a request until `holds(response)`: Kafka responds to some requests before it has
        carried them out."""
        wait_for(
            f"{api} in the case '{self.name}'", lambda: holds(self.call(api, version, **values))
        )

    def topic(self, suffix="", partitions=1, prefix="", **settings):
        """Creates a topic. Returns its name and its id."""
        name = prefix + self.name + suffix
        configs = [
            {"name": key.replace("_", "."), "value": str(value)} for key, value in settings.items()
        ]
        created = self.call(
            "CreateTopics",
            7,
            topics=[
                dict(name=name, num_partitions=partitions, replication_factor=1, configs=configs)
            ],
        )["topics"][0]
        wanted = [
            dict(
                name=name,
                partitions=[
                    dict(partition_index=index, timestamp=-1) for index in range(partitions)
                ],
            )
        ]
        self.until(has_no_error, "ListOffsets", 7, replica_id=-1, topics=wanted)
        self._plain("topic_id", created["topic_id"])
        return name, created["topic_id"]

    def _read(self, count):
        data = b""
        while len(data) < count:
            if not (piece := self._socket.recv(count - len(data))):
                raise ConnectionResetError
            data += piece
        return data

    def _plain(self, name, value):
        if name == "records" and value is not None:
            value = batches.describe(value)
        if isinstance(value, dict):
            return {
                key: self._plain(key, each) for key, each in value.items() if key not in WORDING
            }
        if isinstance(value, list):
            items = [self._plain("", each) for each in value]
            return items if name in ORDERED else sorted(items, key=rank)
        if name in BY_CHANCE and value not in (None, -1):
            return "set"
        # Kafka's first producer id is 0, which a response leaves out. The test has used that one
        # up.
        if name in NUMBERED and value not in (None, -1):
            return self._numbers.setdefault(value, f"#{len(self._numbers) + 1}")
        if isinstance(value, int) and abs(value - time.time() * 1000) < 600_000:
            return "now"
        if isinstance(value, (bytes, str)) and len(value) > 200:
            return f"{len(value)} long"
        return value.hex() if isinstance(value, bytes) else value


def rank(item):
    """By name first, so that a difference in another field does not change the order."""
    return str(item.get("name")) if isinstance(item, dict) else "", json.dumps(item, sort_keys=True)


def has_no_error(response):
    return "error_code" not in str(response)
