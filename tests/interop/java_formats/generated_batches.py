"""Generates record batches: usual ones, which real clients send, odd ones, and mutated ones."""

import itertools
import struct
from typing import NamedTuple

from java_formats import frames
from java_formats.frames import INDEPENDENT, STORED, gzip_member, lz4_frame, pieces, zstd_frame
from wire import crc32c, sized, varint

CODECS = "none", "gzip", "snappy", "lz4", "zstd"
VARINTS = "length", "timestamp", "offset", "key", "value", "headers", "header key", "header value"


class Case(NamedTuple):
    name: str
    codec: str
    count: int
    body: bytes

    @property
    def batch(self):
        last = self.count - 1
        head = CODECS.index(self.codec), last, 1000, 1000 + last, -1, -1, -1, self.count
        checked = struct.pack(">hiqqqhii", *head) + self.body
        return bytes(8) + sized(struct.pack(">ibI", -1, 2, crc32c(checked)) + checked)


def record(index, key, value, headers=(), padded=(None, 0)):
    """`padded` names one of VARINTS, and the number of bytes that it takes."""

    def number(field, signed):
        short = varint(signed << 1 ^ signed >> 63)
        if field != padded[0] or len(short) >= padded[1]:
            return short
        return bytes(byte | 0x80 for byte in short).ljust(padded[1] - 1, b"\x80") + b"\0"

    def field(name, data):
        return number(name, -1) if data is None else number(name, len(data)) + data

    body = b"\0" + number("timestamp", index) + number("offset", index)
    body += field("key", key) + field("value", value) + number("headers", len(headers))
    for name, data in headers:
        body += field("header key", name) + field("header value", data)
    return field("length", body)


def records(rng, count, words_max):
    words = [rng.randbytes(rng.randint(1, 6)).hex().encode() for _ in range(rng.choice((9, 300)))]

    def value():
        text = b" ".join(rng.choices(words, k=rng.randint(0, words_max)))
        return rng.choice((text, text, text, None, bytes(len(text)), rng.randbytes(words_max)))

    return b"".join(
        record(
            index,
            rng.choice((None, b"", *words[:3])),
            value(),
            [(rng.choice((b"", b"\xff", b"id")), value()) for _ in range(rng.choice((0, 0, 2)))],
        )
        for index in range(count)
    )


def usual_frames(data):
    yield "none", "plain", data
    for level, flags in (0, 0), (1, 0), (9, 8), (6, 31):
        yield "gzip", f"level {level}, flags {flags}", gzip_member(data, level, flags)
    yield "gzip", "members", b"".join(map(gzip_member, [*pieces(data, 5000), b""]))
    yield "snappy", "bare", frames.snappy_block(data)
    yield "snappy", "blocks", frames.snappy_stream(map(frames.snappy_block, pieces(data, 32768)))
    for flags, size_code in (0, 4), (4, 7), (8, 5), (28, 6):
        yield "lz4", f"flags {flags}", lz4_frame(data, INDEPENDENT | flags, size_code)
    # pierrec/lz4 may flush an empty block when it is closed.
    blocks = [*frames.lz4_blocks(data), (STORED, b"")]
    yield "lz4", "an empty last block", lz4_frame(data, INDEPENDENT | 4, blocks=blocks)
    for options in itertools.product((-5, 3, 16), (0, 10, 16), (False, True)):
        yield "zstd", f"options {options}", zstd_frame(data, *options, has_checksum=options[0] < 0)
    yield "zstd", "frames", b"".join(map(zstd_frame, [*pieces(data, 5000), b""]))
    yield "zstd", "level 22", frames.zstd_with_window(frames.zstd_blocks(data), 27)


def odd_gzip(data):
    for count in 1, 200, 40_000:
        yield f"{count} empty members", gzip_member(b"") * count + gzip_member(data)
    for flags in 32, 64, 128:
        yield f"flags {flags}", gzip_member(data, flags=flags)
    yield "zlib", b"\x78\x9c" + gzip_member(data)[10:-4]


def odd_snappy(data):
    block, stream = frames.snappy_block, frames.snappy_stream
    for versions in (0, 0), (2, 2), (-1, 1), (1 << 24, 1 << 24):
        yield f"versions {versions}", stream([block(data)], versions)
    for empty in b"", b"\0":
        yield f"a block {empty}", stream([block(data[:5]), *[empty] * 30_000, block(data[5:])])
    yield "two streams", stream([block(data[:5])]) + stream([block(data[5:])])
    yield "a long length", frames.snappy_literal(data, 4)
    yield "a length of 2^32", block(data) + b"\xfc\xff\xff\xff\xff"
    length = varint(len(data))
    yield "a length of 2^32 first", length + b"\xfc\xff\xff\xff\xff" + block(data)[len(length) :]


def odd_lz4(data):
    for flags in (*range(64), 64 + 32, 128 + 32):
        if len(data) < 5000 or flags in (0, 33):
            yield f"flags {flags}", lz4_frame(data, flags)
    for size_code in 3, 12:
        yield f"size code {size_code}", lz4_frame(data, size_code=size_code)
    yield "one block", lz4_frame(data, blocks=frames.lz4_blocks(data, len(data)))
    yield "one stored block", lz4_frame(data, blocks=[(STORED, data)])
    for empty, at in itertools.product(((STORED, b""), (0, b"\0")), (0, 1, 5, len(data))):
        blocks = [*frames.lz4_blocks(data[:at]), empty, *frames.lz4_blocks(data[at:])]
        yield f"the block {empty} at {at}", lz4_frame(data, blocks=blocks)
    yield "two frames", lz4_frame(data[:5]) + lz4_frame(data[5:])
    yield "a skippable frame", frames.skippable_frame(b"abc") + lz4_frame(data)


def odd_zstd(data):
    for window_log, size in itertools.product((10, 12, 17, 27, 28, 31), (None, len(data))):
        for kind, blocks in (
            ("compressed blocks", frames.zstd_blocks(data)),
            ("one raw block", frames.zstd_raw_blocks([data])),
            ("small raw blocks", frames.zstd_raw_blocks([b"", *pieces(data, 1024), b""])),
        ):
            frame = frames.zstd_with_window(blocks, window_log, size)
            yield f"{kind}, window 2^{window_log}, size {size}", frame
    skippable = frames.skippable_frame(b"abc")
    yield "skippable frames", skippable + zstd_frame(data) + skippable


def inputs(rng, *shapes):
    return [(count, records(rng, count, words_max)) for count, words_max in shapes]


def usual(rng):
    for count, data in inputs(rng, (1, 0), (1, 30), (3, 30), (40, 30), (300, 30), (60, 1000)):
        for codec, name, body in usual_frames(data):
            yield Case(f"{name}, {len(data)} bytes", codec, count, body)
    large = record(0, None, b"".join(b"%d," % (number % 5000) for number in range(700_000)))
    yield Case("several megabytes", "zstd", 1, zstd_frame(large, has_size=False))


def odd(rng):
    kinds = {"gzip": odd_gzip, "snappy": odd_snappy, "lz4": odd_lz4, "zstd": odd_zstd}
    for count, data in inputs(rng, (3, 30), (300, 30), (40, 1000)):
        for codec, kind in kinds.items():
            for name, body in kind(data):
                yield Case(f"{name}, {len(data)} bytes", codec, count, body)

    for padded in itertools.product(VARINTS, (2, 5, 6, 10, 11)):
        for codec, name, body in usual_frames(record(0, None, b"v", [(b"h", b"")], padded)):
            if name in ("plain", "bare"):
                yield Case(f"the varint {padded}", codec, 1, body)

    data = records(rng, 3, 30)
    for codec, name, body in usual_frames(data):
        for end in b"\0", bytes(4), bytes(30), body:
            yield Case(f"{name}, and {len(end)} more bytes", codec, 3, body + end)
        for cut in 1, 4, 8:
            yield Case(f"{name}, less {cut} bytes", codec, 3, body[:-cut])
        for count in 2, 4:
            yield Case(f"{name}, counted as {count}", codec, count, body)


def mutation(rng, data):
    # The headers and the trailers are at the ends.
    near = rng.randrange(min(len(data), 24))
    at = rng.choice((near, len(data) - 1 - near, *rng.choices(range(len(data)), k=3)))
    flipped = bytes([data[at] ^ 1 << rng.randrange(8)])
    new = rng.choice((flipped, flipped, flipped, b"\0", b"\xff", b"", data[at : at + 1] * 2))
    return f"{new} at {at}", data[:at] + new + data[at + 1 :]


def mutated(rng, rounds):
    """The checksum of the batch is right. Most frames have none, and some survive a change."""
    for count, data in inputs(rng, *[(1, 400), (3, 30), (20, 30), (1, 3000)] * rounds):
        for codec, name, body in usual_frames(data):
            for _ in range(4 if codec == "gzip" else 12):
                change, changed = mutation(rng, body)
                yield Case(f"{name}, {change} of {len(body)}", codec, count, changed)
