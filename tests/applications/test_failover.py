"""Tests that the required runs of `faultline app` give each error of a failover."""

import pathlib
import sys

import pytest

from applications.case import AppCase, install_store
from applications.mistakes import app
from support.program import FAULTLINE

WORKER = pathlib.Path(__file__).resolve().with_name("failover_worker.py")
SMALL = ("--records", 24, "--settle", "1m")


def queues_of(server):
    return ("--with", server, "--reads", f"{server}:orders", "--writes", f"{server}:invoices")


class Failover(AppCase):
    options = ()
    python = sys.executable
    faults = "error-response,lasting-error"

    def search(self, status, *arguments):
        worker = ("--", self.python, WORKER, *arguments)
        result = app(
            FAULTLINE, self.folder, "--faults", self.faults, *SMALL, *self.options, *worker
        )
        self.assertEqual(result["status"], status, result["text"])
        return result

    def stalls(self, how, text, error):
        result = self.search(3, how, text)
        self.assertIn(f"was given {error}", " ".join(result["text"].split()))
        return result["failure"]


class Redis(Failover):
    options = (
        *queues_of("redis"),
        *("--setup", "redis:xgroup create orders all 0 mkstream", "--guarantee", "exactly-once"),
    )

    @pytest.mark.ci
    def test_a_loop_that_ends_in_its_wait_is_named(self):
        self.faults = "error-response"
        failure = self.stalls("transaction", "UNBLOCKED", "UNBLOCKED")
        self.assertEqual(failure["mistake"], "redis-no-reconnect")

    @pytest.mark.ci
    def test_a_refused_transaction_has_no_effect(self):
        self.faults = "error-response"
        self.search(0, "transaction")

    @pytest.mark.nightly(every=3)
    def test_each_state_is_required(self):
        self.stalls("transaction", "ReadOnly", "READONLY")
        self.stalls("transaction", "Loading", "LOADING")
        self.stalls("transaction", "maxmemory", "OOM")

    @pytest.mark.nightly(every=3)
    def test_a_full_server_takes_the_ack_of_a_refused_write(self):
        self.assertIn("OOM", self.search(1, "pipeline")["text"])

    @pytest.mark.nightly(every=3)
    def test_a_script_fails_at_its_first_write(self):
        self.stalls("script", "read only replica. script:", "READONLY")
        self.search(0, "script")


class RedisAsStore(Failover):
    options = ("--reads", "orders", "--with", "redis", "--writes", "redis:smembers invoices")

    @pytest.mark.nightly(every=3)
    def test_a_store_is_full_too(self):
        self.stalls("cache", "maxmemory", "OOM")


@pytest.mark.nightly(every=3)
@pytest.mark.needs("app/nats", "nats-server")
class Nats(Failover):
    options = (*queues_of("nats"), "--setup", "nats:stream ORDERS orders")

    def test_each_error_is_required(self):
        self.stalls("nats", "503", "No Responders")
        self.stalls("nats", "Leadership", "Leadership Change")
        self.stalls("nats", "Timeout", "Consumer Deleted")

    def test_a_worker_that_begins_again_holds(self):
        self.search(0, "nats")


@pytest.mark.nightly(every=3)
@pytest.mark.needs("app/rabbitmq", "rabbitmq-server")
class RabbitMq(Failover):
    options = queues_of("rabbitmq")

    def test_each_error_is_required(self):
        self.stalls("rabbitmq", "cancelled", "basic.cancel")
        self.stalls("rabbitmq", "timed out", "channel.close")
        self.stalls("rabbitmq", "Nack", "basic.nack")
        self.stalls("rabbitmq", "Blocked", "connection.blocked")

    def test_a_worker_that_begins_again_holds(self):
        self.search(0, "rabbitmq")


@pytest.mark.nightly(every=3)
@pytest.mark.needs("app/mongodb", "micromamba")
class MongoDb(Failover):
    options = ("--reads", "orders", "--with", "mongodb", "--writes", "mongodb:shop.invoices")

    def setUp(self):
        self.python = install_store(self, "mongodb")
        super().setUp()

    def test_a_commit_gets_an_error_of_its_write_concern(self):
        self.stalls("mongodb", "WriteConcernError", "the database error 'interrupted")

    def test_a_worker_that_begins_again_holds(self):
        self.search(0, "mongodb")
