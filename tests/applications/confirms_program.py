"""Tests --confirms with producers to queues. usage: confirms_program.py FAULTLINE [-k NAME]"""

import importlib.util
import pathlib
import shutil
import sys
import unittest

import unprivileged
from app_program import NO_FAILURE, PROGRAM, PYTHON, InFolder
from contract import FOLDERS

SCRIPT = pathlib.Path(__file__).resolve().with_name("queue_producer.py")
HAS_RABBITMQ = shutil.which("rabbitmq-server") and importlib.util.find_spec("pika")


class Confirms(InFolder):
    def check(self, server, *words):
        options = ("--with", server, "--writes", f"{server}:out", "--confirms", "confirmed")
        options += ("--faults", "kill,lost-request", "--runs", 4, "--settle", "1m")
        options += ("--", PYTHON, SCRIPT, server, *words)
        failure = self.app(1, *options, "faulty")["failure"]
        self.assertIn("confirmed records never reached", failure["impact"])
        self.assertEqual(failure["mistake"], f"{server}-no-confirm")
        self.app(NO_FAILURE, *options)

    def test_redis_must_have_replied(self):
        self.check("redis")

    def test_an_idempotent_script_needs_no_second_copy(self):
        options = ("--with", "redis", "--writes", "redis:out", "--confirms", "confirmed")
        options += ("--faults", "kill", "--runs", 3, "--settle", "1m")
        self.app(NO_FAILURE, *options, "--", PYTHON, SCRIPT, "redis", "once")

    @unittest.skipUnless("nats" in FOLDERS, "this build has no NATS")
    def test_jetstream_must_have_acknowledged_to_an_endless_producer(self):
        self.check("nats", "endless")

    @unittest.skipUnless("rabbitmq" in FOLDERS and HAS_RABBITMQ, "RabbitMQ or pika is missing")
    def test_rabbitmq_must_have_confirmed(self):
        self.check("rabbitmq")


unprivileged.leave_root(PROGRAM)
unittest.main(argv=sys.argv[:1] + sys.argv[2:])
