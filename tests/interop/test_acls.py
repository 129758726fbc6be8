"""Tests ACLs against the real program: `faultline acl` and kafka-python manage them, and they are
enforced on kcat.

Without a login each client is User:ANONYMOUS, so the ACLs tell clients apart by resource and by
address.
"""

import contextlib
import json
import struct
import unittest

import wire
from cluster import Cluster
from kafka.admin import (
    ACL,
    ACLFilter,
    ACLOperation,
    ACLPermissionType,
    ACLResourcePatternType,
    KafkaAdminClient,
    ResourcePattern,
    ResourcePatternFilter,
    ResourceType,
)

from broker import Broker, kcat, wait_until
from support import program
from support.program import ANY_STATUS

AUTHORIZER = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"
OPEN_AT_FIRST = "allow.everyone.if.no.acl.found=true"
TOPIC_AUTHORIZATION_FAILED = 29


def faultline(server, *words):
    return program.faultline(*words, "-b", server.address, status=ANY_STATUS)


class Acls(unittest.TestCase):
    def acl(self, server, verb, options=""):
        done = faultline(server, "acl", verb, "--json", *options.split())
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def test_kcat_writes_and_reads_only_with_its_rights_also_after_a_kill(self):
        with Broker(
            AUTHORIZER,
            "super.users=User:ANONYMOUS",
            "group.initial.rebalance.delay.ms=0",
            "offsets.topic.num.partitions=1",
            "transaction.state.log.num.partitions=1",
        ) as broker:
            self.acl(broker, "add", "--principal ANONYMOUS --cluster --operation alter")
            self.acl(
                broker,
                "add",
                "--principal ANONYMOUS --producer --topic shop. --transactional-id till --prefixed",
            )
            self.acl(
                broker,
                "add",
                "--principal * --consumer --topic shop.orders --group billing --host 127.0.0.0/8",
            )
            self.acl(
                broker,
                "add",
                "--principal * --consumer --topic shop.orders --group audit --host 10.0.0.0/8",
            )
            broker.kill()
            broker.settings = [
                setting for setting in broker.settings if not setting.startswith("super.users")
            ]
            broker.start()

            kcat(broker, "-P", "-t", "shop.orders", "-X", "enable.idempotence=true", stdin=b"one\n")
            kcat(broker, "-P", "-t", "shop.orders", "-X", "transactional.id=till-1", stdin=b"two\n")
            self.assertEqual(
                kcat(broker, "-G", "billing", "-o", "beginning", "-c", "2", "shop.orders"),
                b"one\ntwo\n",
            )
            with self.assertRaisesRegex(AssertionError, "do not allow Describe on this Group"):
                kcat(broker, "-G", "audit", "-c", "1", "shop.orders")
            self.acl(
                broker, "add", "--principal ANONYMOUS --deny --operation Write --topic shop.orders"
            )
            with self.assertRaisesRegex(AssertionError, "Topic authorization failed"):
                kcat(broker, "-P", "-t", "shop.orders", stdin=b"three\n")
            self.assertEqual(kcat(broker, "-C", "-t", "shop.orders", "-e"), b"one\ntwo\n")
            _, log = broker.stop()
            self.assertRegex(
                log, r"auth.denied.*User:ANONYMOUS.*127.0.0.1.*Write.*Topic:shop.orders"
            )

    def test_kafka_python_and_the_command_see_the_same_acls(self):
        with Broker(AUTHORIZER, OPEN_AT_FIRST) as broker:
            admin = KafkaAdminClient(bootstrap_servers=broker.address)
            pattern = ResourcePattern(ResourceType.TOPIC, "shop.", ACLResourcePatternType.PREFIXED)
            created = admin.create_acls(
                [
                    ACL(principal, "*", ACLOperation.READ, ACLPermissionType.ALLOW, pattern)
                    for principal in ("User:a", "no type")
                ]
            )
            self.assertEqual((len(created["succeeded"]), len(created["failed"])), (1, 1))
            self.assertEqual(self.acl(broker, "list", "--topic shop.orders"), [])
            self.assertEqual(
                self.acl(broker, "list", "--topic shop.orders --covering"),
                [
                    {
                        "resource": "Topic",
                        "name": "shop.",
                        "pattern": "Prefixed",
                        "principal": "User:a",
                        "host": "*",
                        "operation": "Read",
                        "permission": "Allow",
                    }
                ],
            )
            self.acl(broker, "add", "--principal b --consumer --topic t --group g")
            topics = ACLFilter(
                None,
                None,
                ACLOperation.ANY,
                ACLPermissionType.ANY,
                ResourcePatternFilter(ResourceType.TOPIC, None, ACLResourcePatternType.ANY),
            )
            self.assertEqual(len(admin.describe_acls(topics)[0]), 3)
            self.assertEqual(len(admin.delete_acls([topics])[0][1]), 3)
            removed = self.acl(broker, "remove", "--principal b --consumer --topic t --group g")
            self.assertEqual([acl["name"] for acl in removed], ["g"])
            admin.close()

    def test_each_broker_of_a_cluster_refuses_what_an_acl_protects(self):
        with Cluster(3, AUTHORIZER, OPEN_AT_FIRST) as cluster:
            self.assertEqual(faultline(cluster, "topic", "create", "orders").returncode, 0)
            self.acl(
                cluster,
                "add",
                "--principal ANONYMOUS --operation Describe --topic orders --cluster",
            )
            for address in cluster.address.split(","):
                admin = KafkaAdminClient(bootstrap_servers=address)
                admin._controller_id = next(
                    node.node_id
                    for node in admin._client.cluster.brokers()
                    if address.endswith(f":{node.port}")
                )
                with self.assertRaisesRegex(Exception, "TopicAuthorizationFailed"):
                    admin.delete_topics(["orders"])
                admin.close()
            refused = faultline(
                cluster,
                "acl",
                "add",
                "--principal",
                "ANONYMOUS",
                "--operation",
                "All",
                "--topic",
                "orders",
            )
            self.assertIn("CLUSTER_AUTHORIZATION_FAILED", refused.stderr)
            self.assertEqual(refused.returncode, 1)

    def test_a_fetch_as_a_follower_gets_the_same_error_for_each_topic(self):
        with (
            Broker(AUTHORIZER, OPEN_AT_FIRST) as broker,
            contextlib.closing(wire.Connection(broker.address)) as connection,
        ):
            wire.Client(broker.address).create("there")
            for topic in b"there", b"missing":
                response = connection.ask(wire.fetch(topic, [0], replica=2))
                self.assertEqual(
                    struct.unpack_from(">h", response, 18 + len(topic))[0],
                    TOPIC_AUTHORIZATION_FAILED,
                )

    def test_a_group_that_is_named_twice_does_not_show_the_offsets_of_a_hidden_topic(self):
        with Broker(AUTHORIZER, OPEN_AT_FIRST, "offsets.topic.num.partitions=1") as broker:
            client = wire.Client(broker.address)
            client.create("hidden")
            topic_id = client.topic("hidden")["id"]
            client.call(10, 0, "s", ["g"], "hisi")
            commit = 8, 2, "sisq[s[iqs]]", ["g", -1, "", -1, [["hidden", [[0, 7, ""]]]]], "[s[ih]]"
            wait_until(lambda: client.call(*commit) == [[["hidden", [[0, 0]]]]], "the commit")
            self.acl(broker, "add", "--principal ANONYMOUS --deny --operation All --topic hidden")
            groups = [["g", None, -1, [[topic_id, [0]]]], ["g", None, -1, None]]
            response = client.call(9, 10, "[ssi[u<i>]]b", [groups, 0], "i[s[u[iqish]]h]", True)
            self.assertEqual(
                response[1][0][1], [[topic_id, [[0, -1, -1, "", TOPIC_AUTHORIZATION_FAILED]]]]
            )

    def test_without_an_authorizer_the_command_names_the_setting(self):
        with Broker() as broker:
            self.assertRegex(
                faultline(broker, "acl", "list").stderr, "SECURITY_DISABLED.*authorizer.class.name"
            )
            misspelt = faultline(
                broker, "acl", "add", "--principal", "a", "--topic", "t", "--operation", "x"
            )
            self.assertEqual(misspelt.returncode, 2)
