"""Tests brokers on a small tmpfs that is filled by producers or by another program. The file system
is mounted in a user namespace."""

import ctypes
import errno
import os
import pathlib
import subprocess
import tempfile
import unittest

import confluent_kafka
from cluster import Cluster

from broker import Broker, kcat, wait_until
from support.program import FAULTLINE

CLONE_NEWNS, CLONE_NEWUSER, MNT_DETACH = 0x20000, 0x10000000, 2
KAFKA_STORAGE_ERROR = 56
LIBC = ctypes.CDLL(None, use_errno=True)


def call(function, *arguments):
    if function(*arguments) != 0:
        raise OSError(ctypes.get_errno(), f"{function.__name__}: {os.strerror(ctypes.get_errno())}")


def setUpModule():
    maps = {"setgroups": "deny", "uid_map": f"0 {os.getuid()} 1", "gid_map": f"0 {os.getgid()} 1"}
    try:
        call(LIBC.unshare, CLONE_NEWUSER | CLONE_NEWNS)
        for name, text in maps.items():
            pathlib.Path("/proc/self", name).write_text(text)
    except OSError as error:
        raise unittest.SkipTest(f"this machine allows no user namespace: {error}") from error


def topic(server, *arguments):
    subprocess.run(
        [FAULTLINE, "topic", *arguments, "-b", server.address],
        check=True,
        capture_output=True,
        timeout=60,
    )


def fill(server, name, megabytes):
    """Sends without retries, so that the client reports the broker's error. Returns: the codes of
    all outcomes.

    Each record is a batch of its own. Followers may use 2 MB more of this small disk than the
    leader, and all replicas share it. Three copies of a batch of 1 MB would not fit into that, and
    the last accepted batch would wait for its followers.
    """
    codes = set()
    settings = {"retries": 0, "max.in.flight": 1, "batch.num.messages": 1}
    producer = confluent_kafka.Producer({"bootstrap.servers": server.address, **settings})
    for _ in range(megabytes):
        for _ in range(10):
            producer.produce(
                name, bytes(100_000), on_delivery=lambda error, _: codes.add(error and error.code())
            )
        producer.flush(60)
    return codes


def read_as_new_group(server, name):
    return kcat(
        server,
        "-G",
        "reader",
        "-X",
        "auto.offset.reset=earliest",
        "-c",
        "5",
        "-q",
        "-f",
        "%o ",
        name,
    )


class FullDisk(unittest.TestCase):
    SETTINGS = ("group.initial.rebalance.delay.ms=0",)

    def mount(self, megabytes):
        """Brokers and clusters are on the new disk from now on."""
        self.disk = tempfile.mkdtemp(prefix="faultline-disk-")
        self.addCleanup(os.rmdir, self.disk)
        try:
            call(
                LIBC.mount,
                b"none",
                self.disk.encode(),
                b"tmpfs",
                ctypes.c_ulong(0),
                f"size={megabytes}m".encode(),
            )
        except OSError as error:
            self.skipTest(f"this machine allows no tmpfs in a user namespace: {error}")
        self.addCleanup(call, LIBC.umount2, self.disk.encode(), MNT_DETACH)
        self.addCleanup(setattr, tempfile, "tempdir", tempfile.tempdir)
        tempfile.tempdir = self.disk

    def take_the_last_byte(self):
        with (
            open(os.path.join(self.disk, "foreign"), "ab", buffering=0) as file,
            self.assertRaises(OSError) as caught,
        ):
            while True:
                file.write(bytes(1 << 16))
        self.assertEqual(caught.exception.errno, errno.ENOSPC)

    def delete_and_write_again(self, server):
        topic(server, "delete", "big")
        topic(server, "create", "after")
        kcat(
            server,
            "-P",
            "-t",
            "after",
            "-X",
            "acks=all",
            "-X",
            "message.timeout.ms=30000",
            stdin=b"x\n",
        )

    def test_three_brokers_that_fill_one_disk_serve_a_group_restart_and_delete(self):
        self.mount(48)
        with Cluster(3, *self.SETTINGS) as cluster:
            topic(cluster, "create", "big")
            self.assertEqual(fill(cluster, "big", 16), {None, KAFKA_STORAGE_ERROR})
            self.assertEqual(read_as_new_group(cluster, "big"), b"0 1 2 3 4 ")
            self.take_the_last_byte()
            cluster.run("down")
            self.take_the_last_byte()
            cluster.run("up")
            self.delete_and_write_again(cluster)
            for log in pathlib.Path(cluster.directory).glob("node-*/log"):
                wait_until(
                    lambda log=log: "disk.has_room" in log.read_text(),
                    f"the end of the full disk in {log}",
                )

    def test_a_broker_starts_on_a_disk_that_another_program_has_filled(self):
        self.mount(24)
        with Broker(*self.SETTINGS) as broker:
            topic(broker, "create", "big")
            self.assertEqual(fill(broker, "big", 8), {None})
            broker.kill()
            self.take_the_last_byte()
            broker.start()
            self.assertEqual(read_as_new_group(broker, "big"), b"0 1 2 3 4 ")
            self.assertEqual(fill(broker, "big", 1), {KAFKA_STORAGE_ERROR})
            self.take_the_last_byte()
            self.delete_and_write_again(broker)
            status, log = broker.stop()
            self.assertEqual(
                (status, log.count("disk.full "), log.count("disk.has_room ")), (0, 1, 1), log
            )
