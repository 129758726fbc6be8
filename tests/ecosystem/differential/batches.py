"""Builds record batches with arbitrary mistakes, and decodes the batches in a response."""

import gzip
import io
import struct

from kafka.record.util import calc_crc32c

from ecosystem.differential.messages import read_unsigned, unsigned

PAST, FUTURE = 1_700_000_000_000, 4_000_000_000_000  # the years 2023 and 2096
GZIP, APPEND_TIME, TRANSACTIONAL, CONTROL, DELETE_HORIZON = 1, 8, 16, 32, 64
CHECKED = struct.Struct(">hiqqqhii")


def signed(number):
    return unsigned(2 * number if number >= 0 else -2 * number - 1)


def blob(value):
    return signed(-1) if value is None else signed(len(value)) + value


def record(index=0, key=b"k", value=b"v", later=0, headers=b"\0", attributes=0):
    """`key` may also be a number: a length without bytes."""
    key = signed(key) if isinstance(key, int) else blob(key)
    return blob(bytes([attributes]) + signed(later) + signed(index) + key + blob(value) + headers)


def batch(
    *records,
    attributes=0,
    time=PAST,
    producer=(-1, -1, -1),
    base=0,
    epoch=-1,
    magic=2,
    checksum=None,
    **claims,
):
    """One record if none is given. `claims` may have a wrong `count`, `last` or `max_time`, or
    another `body`."""
    records = records or [record()]
    body = b"".join(records)
    body = claims.get("body", gzip.compress(body, mtime=0) if attributes & 7 == GZIP else body)
    checked = (
        CHECKED.pack(
            attributes,
            claims.get("last", len(records) - 1),
            time,
            claims.get("max_time", time),
            *producer,
            claims.get("count", len(records)),
        )
        + body
    )
    return (
        struct.pack(
            ">qiibI", base, 9 + len(checked), epoch, magic, checksum or calc_crc32c(checked)
        )
        + checked
    )


def describe(data):
    """The whole batches of `data`. Their records stay bytes."""
    stream, batches = io.BytesIO(data), []
    while len(head := stream.read(21)) == 21:
        base, size, epoch, _, checksum = struct.unpack(">qiibI", head)
        if len(checked := stream.read(size - 9)) < size - 9:
            break
        names = (
            "attributes",
            "last",
            "timestamp",
            "max_timestamp",
            "producer_id",
            "producer_epoch",
            "sequence",
            "count",
        )
        fields, body = dict(zip(names, CHECKED.unpack_from(checked))), checked[CHECKED.size :]
        body = io.BytesIO(gzip.decompress(body) if fields["attributes"] & 7 == GZIP else body)
        records = [body.read(read_unsigned(body) // 2).hex() for _ in range(fields.pop("count"))]
        batches.append(
            fields
            | {
                "base": base,
                "epoch": epoch,
                "intact": checksum == calc_crc32c(checked),
                "contents": records,
            }
        )
    return batches


def fields_of(content):
    """The key, the value and the headers of one of the records that describe() returns, as text."""

    def text():
        length = read_unsigned(stream)
        return None if length % 2 else stream.read(length // 2).decode()

    stream = io.BytesIO(content)
    for _ in ("attributes", "timestamp", "offset"):
        read_unsigned(stream)
    fields = {"key": text(), "value": text()}
    return fields | {"headers": [f"{text()}={text()}" for _ in range(read_unsigned(stream) // 2)]}
