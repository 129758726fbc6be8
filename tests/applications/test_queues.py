"""Tests `faultline app` with Redis and NATS as its queues, from the outside. RabbitMQ and the
frameworks are in `./dev ecosystem`."""

import json
import pathlib
import shutil
import subprocess

import pytest

from applications.case import NO_FAILURE, PYTHON, AppCase, await_true
from support.program import FAULTLINE

SCRIPT = pathlib.Path(__file__).resolve().with_name("queue_worker.py")
WORKER = ("--records", 24, "--settle", "1m", "--", PYTHON, SCRIPT)
REDIS = ("--with", "redis", "--reads", "redis:orders")
KILLS = ("--faults", "kill", "--runs", 3)
ENQUEUE = "xargs -d '\\n' -n 1 redis-cli -h redis rpush orders"


@pytest.mark.ci
class Queues(AppCase):
    def test_an_early_xack_is_named_without_any_broker(self):
        result = self.app(1, *REDIS, "--writes", "-", *KILLS, *WORKER, "early")
        self.assertEqual(result["failure"]["mistake"], "redis-early-ack")
        self.assertIn("with XACK, and was killed", result["failure"]["cause"])
        self.assertTrue(result["deterministic"])
        self.assertNotIn("behaviour", result["conditions"])
        self.assertNotIn("unlike Kafka", result["conditions"])
        self.call(1, "run", result["failure"]["report"], "--allow-commands")

    def test_a_pending_entry_is_late_and_not_lost(self):
        result = self.app(3, *REDIS, "--writes", "-", *KILLS, *WORKER, "forgets")
        self.assertEqual(result["failure"]["mistake"], "redis-pending-not-claimed")
        self.assertEqual(result["faults"]["kill"]["records_lost"], 0)
        self.assertIn("your own with the id 0", result["failure"]["fix"])

    def test_the_fix_for_a_pending_entry_knows_that_the_consumer_name_has_changed(self):
        result = self.app(3, *REDIS, "--writes", "-", *KILLS, *WORKER, "renames")
        self.assertEqual(result["failure"]["mistake"], "redis-pending-not-claimed")
        self.assertIn("took another name", result["failure"]["fix"])
        self.assertNotIn("id 0", result["failure"]["fix"])

    def test_a_list_with_recovery_holds_on_enqueued_input(self):
        faults = ("--faults", "kill,server-down,lost-request", "--runs", 6)
        self.app(
            NO_FAILURE, *REDIS, "--writes", "-", "--enqueue", ENQUEUE, *faults, *WORKER, "list"
        )

    def test_heartbeats_do_not_keep_the_server_from_being_asked_for_gone_input(self):
        options = ("--writes", "-", "--enqueue", ENQUEUE, "--faults", "server-down", "--runs", 1)
        self.app(NO_FAILURE, *REDIS, *options, *WORKER, "list", "retries")

    def test_the_program_is_not_blamed_if_our_own_client_cannot_start(self):
        copy = pathlib.Path(shutil.copy(FAULTLINE, self.folder))
        options = ("--json", "--jobs", 1, "--save", "saved.toml", *REDIS, "--writes", "-", *WORKER)
        command = [copy, "app", *map(str, options)]
        with subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE) as search:
            self.addCleanup(search.kill)
            await_true((self.folder / "saved.toml").exists)  # The baselines are over.
            copy.unlink()
            result = json.loads(search.communicate()[0])
        self.assertEqual((search.returncode, result["verdict"]), (5, "no verdict"))
        self.assertIn("Faultline's own client", result["failure"]["text"])

    def test_a_queue_mixes_with_a_topic(self):
        result = self.app(NO_FAILURE, *REDIS, "--writes", "out", *KILLS, *WORKER, "kafka")
        self.assertIn("if a program uses them", result["conditions"]["unlike Kafka"])

    @pytest.mark.needs("app/nats", "nats-server")
    def test_a_core_subscription_loses_messages(self):
        options = ("--with", "nats", "--reads", "nats:orders", "--writes", "-")
        result = self.app(1, *options, *KILLS, *WORKER, "nats")
        self.assertEqual(result["failure"]["mistake"], "nats-no-ack")

    def test_what_cannot_be_tested_says_why(self):
        tls = "import socket; s = socket.create_connection(('redis', 6379)); "
        tls += "s.send(b'\\x16\\x03\\x01'); s.recv(1)"
        for options, message in (
            (("--with", "redis", "--reads", "redis:order", *WORKER), "it consumes from 'orders'"),
            (("--reads", "rabbitmq:orders", *WORKER), "add --with rabbitmq"),
            ((*REDIS, "--enqueue", "true", *WORKER), "sent nothing to redis"),
            ((*REDIS, "--", PYTHON, "-c", tls), "redis-0 in TLS"),
        ):
            self.assertIn(message, self.app(2, "--writes", "-", *options)["reason"])
