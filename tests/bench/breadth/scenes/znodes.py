"""The commands of the ZooKeeper service. The clients share an ensemble of three servers."""

import itertools
import struct
import zlib

from bench.breadth.meter import interrupt
from bench.breadth.rows import Row, Scene
from bench.versus.clusters import Failed
from zookeeper import wire


def tree_paths(stage):
    """Returns /tree, and then `znodes` paths below it. About half of them are its children."""
    paths = ["/tree"]
    for name in stage.names("znode", stage["znodes"]):
        parent = stage.random.choice(paths) if stage.random.random() < 0.5 else "/tree"
        paths.append(f"{parent}/{name}")
    stage["children"] = sum(path.count("/") == 2 for path in paths)
    return paths


def call_all(stage, operations, tolerated=0):
    with wire.Session(stage["servers"].split(",")[0]) as session:
        for some in itertools.batched(operations, 500):
            if errors := {response.error for response in session.call_all(some)} - {0, tolerated}:
                raise Failed(f"ZooKeeper's error codes {sorted(errors)}")


def many_znodes(stage):
    stage.use_shared("zookeeper")
    stage["paths"] = paths = tree_paths(stage)
    deletions = map(wire.delete, reversed([*paths, "/tree/new"]))
    stage.cleanup.callback(call_all, stage, deletions, wire.NO_NODE)
    call_all(stage, (wire.create(path, stage.random.randbytes(stage["bytes"])) for path in paths))
    stage["data"] = "x" * stage["bytes"]
    stage["with_new"] = stage["znodes"] + 1


def change_each(stage, _process):
    call_all(stage, (wire.set_data(path, b"") for path in stage["paths"][1:]))


def znode(name, words, shows, **more):
    return Row(name, "-s {servers} " + words, shows, **more)


TREE = Scene(
    {"znodes": 1000, "bytes": 100},
    many_znodes,
    [
        znode("znode ls", "/tree", "^/tree/", times="children", linear="znodes"),
        znode("znode ls, recursive", "-r /tree", "^/tree/", times="znodes", linear="znodes"),
        znode("znode set", "/tree {data}", "has version", linear="bytes", changes=True),
        znode("znode get", "/tree", "^{data}$", linear="bytes"),
        znode("znode create", "/tree/new {data}", "^/tree/new", linear="bytes", changes=True),
        Row("health, zookeeper", "--zookeeper {servers}", "^healthy"),
        znode(
            "znode watch",
            "-r /tree --count {znodes}",
            "^NodeDataChanged",
            times="znodes",
            linear="znodes",
            when=("watching", change_each),
        ),
        znode(
            "znode delete",
            "-r /tree",
            "^deleted /tree and {with_new} below",
            linear="znodes",
            changes=True,
        ),
    ],
    least={"znodes": 20},
)


def apache_log(stage):
    """Writes a transaction log in the format that zookeeper/tree/import.cc describes."""
    (stage.folder / "apache").mkdir()
    with open(stage.folder / "apache/log.1", "wb") as log:
        log.write(struct.pack(">4siq", b"ZKLG", 2, 0))
        for zxid, path in enumerate(tree_paths(stage), 1):
            data = stage.random.randbytes(stage["bytes"])
            record = struct.pack(">qiqqi", 1, zxid, zxid, 0, wire.CREATE)
            record += wire.text(path) + wire.text(data) + wire.OPEN + b"\0" + wire.ints(zxid)
            log.write(struct.pack(">q", zlib.adler32(record)) + wire.text(record) + b"B")
    stage["transactions"] = stage["znodes"] + 1


STORED_TREE = Scene(
    {"znodes": 5000, "bytes": 100},
    apache_log,
    [
        Row(
            "zookeeper import",
            "--from apache --data data",
            "with {transactions} transactions",
            linear="znodes bytes",
            changes=True,
        ),
        Row(
            "zookeeper",
            "--data data --listen 127.0.0.1:0",
            " ready on ",
            linear="znodes bytes",
            when=(" ready on ", interrupt),
        ),
        # It reads the snapshot, to check that the server can start from it.
        Row(
            "recover, zookeeper",
            "--data data --yes",
            "only voter now",
            linear="znodes bytes",
            changes=True,
        ),
    ],
)

SCENES = [TREE, STORED_TREE]
