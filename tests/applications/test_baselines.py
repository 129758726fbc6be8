"""Tests that a system which does not work without faults gets no verdict, and says why."""

import json

import pytest

from applications.case import NO_FAILURE, PYTHON, InProject
from applications.test_systems import CHECK, CLIENTS, READS, SERVICES

REDIS = "redis-cli -h redis"
ONE_RUN = ("--faults", "kill", "--runs", 1, "--settle", "1m")
OLD_CLIENT = """
    import socket, struct, time
    while True:
        with socket.create_connection(("kafka", 9092)) as broker:
            broker.sendall(struct.pack(">ihhihii", 18, 19, 0, 1, -1, 0, 0))
            broker.recv(1)
        time.sleep(2)
    """
READER = """
    import sys, confluent_kafka
    reader = confluent_kafka.Consumer({"bootstrap.servers": "kafka", "group.id": "mail"})
    reader.subscribe(sys.argv[1:])
    while True:
        reader.poll(30)
    """
ROUTER = """
    import contextlib, sys, pika
    connection = pika.BlockingConnection(pika.ConnectionParameters("rabbitmq"))
    channel, queue = connection.channel(), sys.argv[1]
    channel.queue_declare(queue)
    channel.queue_bind(queue, "amq.topic", queue + ".*")
    for _, _, body in channel.consume(queue, auto_ack=True):
        if queue == "in":
            channel.basic_publish("amq.topic", "bills.new", body)
            with contextlib.suppress(pika.exceptions.AMQPError), connection.channel() as other:
                other.basic_publish("archive", "all", body)
                other.basic_qos()
    """


class WithThirdService(InProject):
    def with_mail(self, status, script, keys=CHECK, *options):
        service = f"service.mail.command = {json.dumps(['sh', '-c', script])}\n"
        self.write("faultline.toml", SERVICES + READS + service + keys)
        return self.app(status, *ONE_RUN, *options)


@pytest.mark.ci
class Quick(WithThirdService):
    def test_an_idle_consumer_has_to_be_intended(self):
        script = f"{REDIS} lpush post hello; exec {REDIS} brpop letters 0"
        reason = self.with_mail(2, script)["reason"]
        self.assertRegex(reason, "(?s)^mail: .*waits on 'redis:letters'.*no service: 'redis:post'")
        result = self.with_mail(NO_FAILURE, script, CHECK + 'unused = "redis:letters"')
        self.assertIn("redis:sold: 8 written by shop", result["traffic"])
        self.assertEqual(result["text"].count("came up and stayed up"), 1)

    def test_a_service_that_never_starts_is_named_with_its_error(self):
        line = json.dumps({"logger": "a." * 200, "msg": "no mail server"})
        reason = self.with_mail(2, f"echo '{line}'; exit 3")["reason"]
        self.assertRegex(reason, r"(?s)^mail: .*crashed \d times.*no mail server")

    def test_a_write_that_is_always_refused(self):
        script = f"while a=$({REDIS} --raw blpop in 0 | tail -1); do {REDIS} sadd seen $a >&2"
        options = ("--with", "redis", "--setup", "redis:SET seen text", "--records", 6, *ONE_RUN)
        command = ("sh", "-c", script + "; echo $a; done")
        result = self.app(2, "--reads", "redis:in", "--writes", "-", *options, "--", *command)
        self.assertIn("redis refused each 'SADD seen' (6 times): WRONGTYPE", result["reason"])

    def test_an_old_request_is_named(self):
        self.write("old.py", OLD_CLIENT)
        result = self.with_mail(2, f"exec {PYTHON} old.py", CHECK, "--with", "redis,kafka")
        self.assertRegex(result["reason"], "(?s)^mail: .*connection at CreateTopics version 0")


@pytest.mark.nightly(every=3)
class Slow(WithThirdService):
    def test_a_failed_assertion_is_a_violation(self):
        self.write("check.py", "assert 1 + 1 == 3, 'the sum is wrong'")
        result = self.with_mail(1, "exec sleep 9999", f'check.sum = "sh:{PYTHON} check.py"')
        self.assertIn("the sum is wrong", result["failure"]["impact"])

    def test_a_baseline_ends_although_the_brokers_have_no_topic(self):
        self.write("faultline.toml", SERVICES + CLIENTS + 'check.a = "redis:SDIFF sold reserved"')
        self.app(NO_FAILURE, *ONE_RUN, "--with", "redis,kafka")

    def test_a_consumer_of_an_empty_or_a_missing_topic(self):
        self.write("reader.py", READER)
        for topic in ("letters", "missing"):
            options = ("--with", "redis,kafka", "--topic", "letters")
            result = self.with_mail(2, f"exec {PYTHON} reader.py {topic}", CHECK, *options)
            self.assertIn(f"waits on '{topic}'", result["reason"])

    def test_a_service_that_gives_up_or_never_connects(self):
        self.assertIn("exits at each start", self.with_mail(2, "echo no settings")["reason"])
        result = self.with_mail(2, "until redis-cli -h elsewhere ping; do sleep 20; done")
        self.assertIn("could not reach elsewhere", result["reason"])

    def test_a_service_may_crash_until_it_is_prepared(self):
        script = f"{REDIS} get ready | grep yes && exec sleep 9999"
        self.with_mail(NO_FAILURE, script, CHECK + f'prepare = "{REDIS} set ready yes"')

    @pytest.mark.needs("app/rabbitmq", "rabbitmq-server")
    def test_the_routes_and_refusals_of_rabbitmq(self):
        pytest.importorskip("pika")
        self.write("router.py", ROUTER)
        keys = 'with = "rabbitmq"\nrecords = 6\ncheck.a = "sh:true"\nreads = "rabbitmq:in"\n'
        for name, queue in (("api", "in"), ("billing", "bills"), ("mail", "letters")):
            keys += f'service.{name}.command = ["{PYTHON}", "router.py", "{queue}"]\n'
        self.write("faultline.toml", keys)
        reason = self.app(2, *ONE_RUN)["reason"]
        self.assertIn("refused each 'basic.publish archive/all' (6 times): NOT_FOUND", reason)
        self.assertIn("waits on 'rabbitmq:letters'", reason)
        self.assertIn("6 written by api, 6 read by billing through bills", reason)
        self.assertNotIn("billing:", reason)
