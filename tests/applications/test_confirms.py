"""Tests --confirms with producers to queues."""

import pathlib

import pytest

from applications.case import NO_FAILURE, PYTHON, AppCase

SCRIPT = pathlib.Path(__file__).resolve().with_name("queue_producer.py")


class Confirms(AppCase):
    def check(self, server, *words):
        options = ("--with", server, "--writes", f"{server}:out", "--confirms", "confirmed")
        options += ("--faults", "kill,lost-request", "--runs", 4, "--settle", "1m")
        options += ("--", PYTHON, SCRIPT, server, *words)
        failure = self.app(1, *options, "faulty")["failure"]
        self.assertIn("confirmed records never reached", failure["impact"])
        self.assertEqual(failure["mistake"], f"{server}-no-confirm")
        self.app(NO_FAILURE, *options)

    @pytest.mark.ci
    def test_redis_must_have_replied(self):
        self.check("redis")

    @pytest.mark.ci
    def test_an_idempotent_script_needs_no_second_copy(self):
        options = ("--with", "redis", "--writes", "redis:out", "--confirms", "confirmed")
        options += ("--faults", "kill", "--runs", 3, "--settle", "1m")
        self.app(NO_FAILURE, *options, "--", PYTHON, SCRIPT, "redis", "once")

    @pytest.mark.nightly(every=3)
    @pytest.mark.needs("app/nats", "nats-server")
    def test_jetstream_must_have_acknowledged_to_an_endless_producer(self):
        self.check("nats", "endless")

    @pytest.mark.nightly(every=3)
    @pytest.mark.needs("app/rabbitmq", "rabbitmq-server")
    def test_rabbitmq_must_have_confirmed(self):
        self.check("rabbitmq")
