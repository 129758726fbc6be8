"""Tests the cluster key on real processes. A key is created by default, a wrong key is rejected,
and a running cluster without a key can get one."""

import pathlib
import tempfile
import unittest

import pytest
from cluster import Cluster

from support.program import faultline

pytestmark = pytest.mark.ci


NODES = (1, 2, 3)


def folder_of(cluster, node):
    return pathlib.Path(cluster.directory, f"node-{node}")


class ClusterKey(unittest.TestCase):
    def test_format_makes_a_private_key_that_other_nodes_can_take(self):
        with tempfile.TemporaryDirectory() as folder:
            keys = [pathlib.Path(folder, str(node), "cluster.key") for node in NODES]
            said = [
                faultline(
                    "format", "--data", key.parent, "--node-id", node, "--cluster-id", "c", *options
                ).stdout
                for node, key, options in zip(NODES, keys, ([], ["--key", keys[0]], []))
            ]
            self.assertEqual(["new cluster key" in text for text in said], [True, False, True])
            self.assertEqual(
                [key.read_text() == keys[0].read_text() for key in keys], [True, True, False]
            )
            self.assertEqual(keys[1].stat().st_mode & 0o777, 0o600)

    def test_a_node_without_the_right_key_does_not_join_and_says_why(self):
        with Cluster(3) as cluster:
            key = folder_of(cluster, 3) / "data" / "cluster.key"
            key.unlink()
            with self.assertRaisesRegex(AssertionError, "has no cluster.key"):
                cluster.run("restart", "3")
            faultline("key", "create", key)
            with self.assertRaisesRegex(AssertionError, "still not serving"):
                cluster.run("restart", "3", "--timeout", "4000")
            self.assertEqual((folder_of(cluster, 1) / "log").read_text().count("auth.wrong_key"), 1)
            faultline(
                "key",
                "install",
                folder_of(cluster, 1) / "data" / "cluster.key",
                "--data",
                key.parent,
            )
            cluster.run("restart", "3")

    def test_a_cluster_without_a_key_gets_one_while_all_replicas_take_writes(self):
        with Cluster(3) as cluster:
            cluster.run("down")
            for node in NODES:  # as it was formatted before clusters had keys
                data = folder_of(cluster, node) / "data"
                (data / "cluster.key").unlink()
                (data / "meta.copy").unlink()
                meta = data / "meta.properties"
                meta.write_text(meta.read_text().replace("needs.cluster.key=true\n", ""))
            address = cluster.run("up").strip()
            faultline("topic", "create", "-b", address, "t", "--config", "min.insync.replicas=3")
            for options in (["--optional"], []):
                for node in NODES:
                    faultline(
                        "key",
                        "install",
                        f"{cluster.directory}/cluster.key",
                        "--data",
                        folder_of(cluster, node) / "data",
                        *options,
                    )
                    cluster.run("restart", str(node))
                    faultline("produce", "-b", address, "t", input="x\n")
            # Of its four starts, the one without a key and the one with an optional key.
            self.assertEqual(
                (folder_of(cluster, 1) / "log").read_text().count("node.unprotected"), 2
            )
