"""Runs commands whose inputs have a marker, and finds that marker in what they print and write."""

import base64
import binascii
import contextlib
import functools
import os
import pathlib
import re
import subprocess
import zlib

from support.program import ANY_STATUS, FAULTLINE, faultline

MARKER = "q7Xk9Zm"
RIGHT = MARKER + "Right4711"
WRONG = MARKER + "Wrong0815"


@functools.cache
def commands(path=()):
    """Returns the commands that the program's help lists below `path`, as tuples of words."""
    text = faultline(*path, "--help").stdout
    listed = text.partition("\nSubcommands:\n")[2].split("\n\n")[0] if path else text
    names = re.findall(r"^  ([a-z][\w-]*)  ", listed, re.MULTILINE)
    return [command for name in names for command in commands((*path, name))] or [path]


def readings(data):
    """Yields the bytes themselves, and what their escapes, dumps, Base64 and compression hold."""
    yield data
    yield re.sub(rb"(?:%|\\x|\\u00)([0-9a-fA-F]{2})", lambda it: binascii.unhexlify(it[1]), data)
    for dump in re.findall(rb"(?:[0-9a-fA-F]{2} ?){7,}", data):
        digits = dump.replace(b" ", b"")
        yield binascii.unhexlify(digits)
        yield binascii.unhexlify(digits[1:-1])
    for text in set(re.findall(rb"[A-Za-z0-9+/]{12,}", data)):
        for start in range(4):
            yield (decoded := base64.b64decode(text[start:][: (len(text) - start) // 4 * 4]))
            for window_bits in 47, -15:
                with contextlib.suppress(zlib.error):
                    yield zlib.decompressobj(window_bits).decompress(decoded)


def excerpt_with_marker(data):
    for reading in readings(data):
        if (at := reading.lower().find(MARKER.lower().encode())) >= 0:
            return reading[max(0, at - 100) : at + 40]
    return None


class Session:
    """A user's folder. `stores` are the subfolders that have to keep passwords."""

    def __init__(self, folder):
        self.folder = folder
        self.inputs = set()
        self.stores = []
        self.ran = set()
        self.leaks = []

    def write(self, name, text):
        path = self.folder / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        self.inputs.add(path)
        return name

    def run(self, *words, status=ANY_STATUS, **options):
        ran = faultline(*words, status=status, cwd=self.folder, umask=0o022, **options)
        assert "Run with --help" not in ran.stderr, f"the parser refuses {words}: {ran.stderr}"
        self.note(words, ran.text)
        return ran

    @contextlib.contextmanager
    def serving(self, *words, variables=None):
        """Runs a server, and yields the address in its line of readiness."""
        with subprocess.Popen(
            [FAULTLINE, *words],
            cwd=self.folder,
            env=os.environ | (variables or {}),
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            umask=0o022,
        ) as server:
            text = ""
            try:
                while not (ready := re.search(r" ready on .*?([\w.]+:\d+)", text)):
                    line = server.stdout.readline()
                    assert line, text
                    text += line
                yield ready[1]
            finally:
                server.terminate()
                self.note(words, text + server.stdout.read())

    def note(self, words, output):
        self.ran |= {tuple(words[:1]), tuple(words[:2])}
        self.search(" ".join(map(str, words)), output.encode())

    def search(self, place, data):
        if excerpt := excerpt_with_marker(data):
            self.leaks.append(f"{place}: {excerpt}")

    def search_arguments_of(self, pid):
        self.search(f"the arguments of {pid}", pathlib.Path(f"/proc/{pid}/cmdline").read_bytes())

    def search_files(self):
        for path in self.folder.rglob("*"):
            if not path.is_file() or path in self.inputs:
                continue
            is_private = (path.stat().st_mode | path.parent.stat().st_mode) & 0o077 == 0
            is_in_store = path.relative_to(self.folder).parts[0] in self.stores
            if not (is_private and is_in_store) or path.name == "log" and "data" not in path.parts:
                self.search(path.relative_to(self.folder), path.read_bytes())
