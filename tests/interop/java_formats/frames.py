"""Writes the frames of Kafka's four codecs with any options, also those that no client chooses.
The blocks come from the libraries that the broker is built with."""

import ctypes
import struct
import zlib

from wire import varint

LZ4, SNAPPY, ZSTD = map(ctypes.CDLL, ("liblz4.so.1", "libsnappy.so.1", "libzstd.so.1"))
ZSTD.ZSTD_createCCtx.restype = ctypes.c_void_p
SIZE = ctypes.c_size_t


def pieces(data, size):
    return [data[at : at + size] for at in range(0, len(data), size)]


def little(number, size=4):
    return number.to_bytes(size, "little")


def gzip_member(data, level=6, flags=0):
    header = b"\x1f\x8b\x08" + bytes([flags]) + bytes(6)
    for flag, field in (4, b"\3\0abc"), (8, b"name\0"), (16, b"comment\0"):
        header += field if flags & flag else b""
    header += little(zlib.crc32(header))[:2] if flags & 2 else b""
    return header + zlib.compress(data, level, -15) + little(zlib.crc32(data)) + little(len(data))


def snappy_block(data):
    out = ctypes.create_string_buffer(2 * len(data) + 64)
    size = SIZE(len(out))
    assert SNAPPY.snappy_compress(data, SIZE(len(data)), out, ctypes.byref(size)) == 0
    return out.raw[: size.value]


def snappy_stream(blocks, versions=(1, 1)):
    header = b"\x82SNAPPY\0" + struct.pack(">ii", *versions)
    return header + b"".join(struct.pack(">i", len(block)) + block for block in blocks)


def snappy_literal(data, length_bytes):
    literal = bytes([59 + length_bytes << 2]) + little(len(data) - 1, length_bytes)
    return varint(len(data)) + literal + data


def xxh32(data):
    p1, p2, p3, p4, p5 = 2654435761, 2246822519, 3266489917, 668265263, 374761393

    def rotated(number, bits):
        number %= 2**32
        return (number << bits | number >> 32 - bits) % 2**32

    whole, words = len(data) // 16 * 16, len(data) // 4 * 4
    lanes = [p1 + p2, p2, 0, -p1]
    for index, (word,) in enumerate(struct.iter_unpack("<I", data[:whole])):
        lanes[index % 4] = rotated(lanes[index % 4] + word * p2, 13) * p1
    value = len(data) + (sum(map(rotated, lanes, (1, 7, 12, 18), strict=True)) if whole else p5)
    for (word,) in struct.iter_unpack("<I", data[whole:words]):
        value = rotated(value + word * p3, 17) * p4
    for byte in data[words:]:
        value = rotated(value + byte * p5, 11) * p1
    for bits, prime in (15, p2), (13, p3), (16, 1):
        value %= 2**32
        value = (value ^ value >> bits) * prime
    return value


INDEPENDENT, BLOCK_CHECKSUMS, CONTENT_SIZE, CONTENT_CHECKSUM, DICTIONARY = 32, 16, 8, 4, 1
STORED = 1 << 31


def lz4_blocks(data, size=65536):
    """Returns the flag and the bytes of each block."""
    blocks = []
    for piece in pieces(data, size):
        out = ctypes.create_string_buffer(len(piece))
        length = LZ4.LZ4_compress_default(piece, out, len(piece), len(piece) - 1)
        blocks.append((0, out.raw[:length]) if length else (STORED, piece))
    return blocks


def lz4_frame(data, flags=INDEPENDENT, size_code=4, blocks=None):
    descriptor = bytes([64 ^ flags, size_code << 4])
    descriptor += little(len(data), 8) if flags & CONTENT_SIZE else b""
    descriptor += little(7) if flags & DICTIONARY else b""
    frame = b"\x04\x22\x4d\x18" + descriptor + little(xxh32(descriptor))[1:2]
    for flag, block in blocks or lz4_blocks(data, 256 << 2 * size_code):
        frame += little(flag | len(block)) + block
        frame += little(xxh32(block)) if flags & BLOCK_CHECKSUMS else b""
    return frame + bytes(4) + (little(xxh32(data)) if flags & CONTENT_CHECKSUM else b"")


def skippable_frame(data):
    """LZ4 and zstd have the same."""
    return b"\x50\x2a\x4d\x18" + little(len(data)) + data


def zstd_frame(data, level=3, window_log=0, has_size=True, has_checksum=False):
    context = ctypes.c_void_p(ZSTD.ZSTD_createCCtx())
    for parameter, value in (100, level), (101, window_log), (200, has_size), (201, has_checksum):
        ZSTD.ZSTD_CCtx_setParameter(context, parameter, int(value))
    out = ctypes.create_string_buffer(2 * len(data) + 1024)
    size = ZSTD.ZSTD_compress2(context, out, SIZE(len(out)), data, SIZE(len(data)))
    ZSTD.ZSTD_freeCCtx(context)
    assert size > 0
    return out.raw[:size]


def zstd_blocks(data):
    return zstd_frame(data, has_size=False)[6:]


def zstd_raw_blocks(parts):
    last = len(parts) - 1
    return b"".join(little(len(part) << 3 | (i == last), 3) + part for i, part in enumerate(parts))


def zstd_with_window(blocks, window_log, size=None):
    header = bytes([0 if size is None else 0x80, window_log - 10 << 3])
    return b"\x28\xb5\x2f\xfd" + header + (b"" if size is None else little(size)) + blocks
