"""A tiny server that keeps a set of words in a file. It acknowledges a word before it is on the
disk, unless it has --sync.

    python3 server.py DIRECTORY [--sync]

A client sends "add WORD" or "read" as a line to port 7000, and gets a line back.
"""

import os
import socketserver
import sys

PATH = os.path.join(sys.argv[1], "journal")
journal = open(PATH, "ab", buffering=0)


def words():
    """A power loss can leave a torn line, or zeros."""
    with open(PATH, "rb") as file:
        return [
            line[1:-1]
            for line in file.read().split(b"\n")
            if line[:1] + line[-1:] == b"<>" and b"\0" not in line
        ]


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            if line.startswith(b"add "):
                entry = b"\n<%s>\n" % line[4:].strip()
                if journal.write(entry) < len(entry):
                    return
                if "--sync" in sys.argv:
                    os.fsync(journal.fileno())
            self.wfile.write(b" ".join(words()) + b"\n" if line == b"read\n" else b"ok\n")


with socketserver.ThreadingTCPServer(("0.0.0.0", 7000), Handler) as server:
    print("listening, with", len(words()), "words")
    server.serve_forever()
