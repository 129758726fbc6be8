"""A second implementation of ZooKeeper's wire protocol, for requests that no client library would
send, and for loads."""

import collections
import socket
import struct

CREATE, DELETE, EXISTS, GET_DATA, SET_DATA, GET_ACL, SET_ACL, GET_CHILDREN, SYNC = (
    1,
    2,
    3,
    4,
    5,
    6,
    7,
    8,
    9,
)
PING, CHECK, MULTI, SET_WATCHES2 = 11, 13, 14, 105
CREATE2, RECONFIG, CHECK_WATCHES, REMOVE_WATCHES, CREATE_CONTAINER, CREATE_TTL, MULTI_READ = (
    15,
    16,
    17,
    18,
    19,
    21,
    22,
)
AUTH, SET_WATCHES, SASL, GET_EPHEMERALS, COUNT_DESCENDANTS, ADD_WATCH, WHO_AM_I, CLOSE = (
    100,
    101,
    102,
    103,
    104,
    106,
    107,
    -11,
)
MARSHALLING, UNIMPLEMENTED, BAD_ARGUMENTS, NO_NODE, NO_AUTH, AUTH_FAILED, QUOTA_EXCEEDED = (
    -5,
    -6,
    -8,
    -101,
    -102,
    -115,
    -125,
)
NODE_EXISTS, NO_WATCHER, RECONFIG_DISABLED = -110, -121, -123
EVENT = -1
CREATED, DELETED, DATA_CHANGED, CHILDREN_CHANGED = 1, 2, 3, 4
EPHEMERAL, SEQUENTIAL, CONTAINER, TTL = 1, 2, 4, 5

Response = collections.namedtuple("Response", "xid zxid error body")


def ints(*numbers):
    return struct.pack(f">{len(numbers)}i", *numbers)


def text(value):
    """A string or a buffer."""
    if value is None:
        return ints(-1)
    value = value.encode() if isinstance(value, str) else value
    return ints(len(value)) + value


def texts(values):
    return ints(len(values)) + b"".join(map(text, values))


def acl(*entries):
    return ints(len(entries)) + b"".join(
        ints(permissions) + text(scheme) + text(name) for permissions, scheme, name in entries
    )


OPEN = acl((31, "world", "anyone"))


# Each of these returns an operation: its code and its fields.
def create(path, data=b"", mode=0, code=CREATE, access=OPEN):
    return code, text(path) + text(data) + access + ints(mode)


def create_with_ttl(path, milliseconds):
    return CREATE_TTL, create(path, mode=TTL)[1] + struct.pack(">q", milliseconds)


def delete(path, version=-1):
    return DELETE, text(path) + ints(version)


def set_data(path, data, version=-1):
    return SET_DATA, text(path) + text(data) + ints(version)


def read(path, watch=False, code=GET_DATA):
    return code, text(path) + bytes([watch])


def add_watch(path, recursive=False):
    return ADD_WATCH, text(path) + ints(recursive)


def set_watches(zxid, data=(), exist=(), children=(), persistent=(), recursive=()):
    return SET_WATCHES2, struct.pack(">q", zxid) + b"".join(
        map(texts, (data, exist, children, persistent, recursive))
    )


def multi(*operations, code=MULTI):
    return code, b"".join(
        ints(kind) + b"\0" + ints(-1) + fields for kind, fields in operations
    ) + ints(-1) + b"\1" + ints(-1)


def auth(credentials, scheme="digest"):
    return AUTH, ints(0) + text(scheme) + text(credentials)


def frame(operation, xid=1):
    return text(ints(xid, operation[0]) + operation[1])


def connect(address, seconds=30):
    host, port = address.split(":")
    connection = socket.create_connection((host, int(port)), seconds)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return connection


def four_letters(address, word):
    with connect(address) as connection:
        connection.sendall(word.encode())
        with connection.makefile("rb") as response:
            return response.read().decode()


class Session:
    """Raises ConnectionError when the server closes the connection. `timeout` is 0 if the session
    has expired."""

    def __init__(self, address, timeout=30_000, session=0, password=bytes(16), zxid=0):
        self.socket = connect(address)
        self.input, self.events = self.socket.makefile("rb"), []
        self.socket.sendall(text(struct.pack(">iqiq", 0, zxid, timeout, session) + text(password)))
        try:
            response = self.read_frame()
        except OSError:
            self.drop()
            raise
        self.timeout, self.id = struct.unpack_from(">iq", response, 4)
        self.password = response[20:36]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.drop()

    def drop(self):
        """Ends the connection, and not the session."""
        self.input.close()
        self.socket.close()

    def read_frame(self):
        if len(length := self.input.read(4)) < 4:
            raise ConnectionError("the server has closed the connection")
        return self.input.read(int.from_bytes(length, "big"))

    def receive(self):
        """The next response. Events before it go to `events`, as (type, path)."""
        while True:
            reply = self.read_frame()
            response = Response(*struct.unpack_from(">iqi", reply), reply[16:])
            if response.xid != EVENT:
                return response
            self.events.append(
                (
                    int.from_bytes(response.body[:4], "big"),
                    response.body[12:].decode(errors="replace"),
                )
            )

    def call(self, operation):
        return self.call_all([operation])[0]

    def call_all(self, operations):
        """Sends all, and then reads their responses."""
        self.socket.sendall(
            b"".join(frame(operation, xid) for xid, operation in enumerate(operations, 1))
        )
        return [self.receive() for _ in operations]

    def take_events(self):
        """Those of all writes that have been acknowledged, to any client."""
        self.call((SYNC, text("/")))
        events, self.events = self.events, []
        return events

    def data(self, path):
        """After a sync; None if there is no such znode."""
        response = self.call_all([(SYNC, text(path)), read(path)])[1]
        return None if response.error else response.body[4:-68]
