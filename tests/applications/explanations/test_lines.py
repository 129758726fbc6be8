"""Tests that a failure points into the user's code, also if no thread waits for its commit."""

import base64
import json
import os
import subprocess
import unittest.mock

import pytest

from applications.case import PYTHON, InProject

MOCK = "--with", "http://bank:80", "--writes", "bank:POST /", "--records", 24, "--settle", "1m"
STALLED = 3
CONSUMER = """
    import signal, time, urllib.request, confluent_kafka
    signal.signal(signal.SIGQUIT, signal.SIG_IGN)
    settings = {"bootstrap.servers": "kafka", "group.id": "g", "auto.offset.reset": "earliest"}
    consumer = confluent_kafka.Consumer(settings | {MORE})
    consumer.subscribe(["orders"])
    while True:
        for record in consumer.consume(10, 1):
            time.sleep(1)
            try:
                urllib.request.urlopen("http://bank/", record.value())
            except OSError:
                pass
    """


class WithFailure(InProject):
    def failure_of(self, faults, *arguments, status=1):
        return self.app(status, *MOCK, "--faults", faults, *arguments)["failure"]

    def of_consumer(self, faults, more=""):
        self.write("app.py", CONSUMER.replace("MORE", more))
        return self.failure_of(faults, "--reads", "orders", "--", PYTHON, "app.py")

    def of_server(self, *command):
        return self.failure_of("error-response", "--reads", "http://localhost:81/", "--", *command)


@pytest.mark.ci
class Quick(WithFailure):
    def test_the_write_that_failed(self):
        failure = self.of_consumer("error-response")
        self.assertRegex(failure["stack"]["heading"], r"last handled record-\d+")
        self.assertIn("urlopen", failure["stack"]["frames"][0])
        self.assertNotIn("setting", failure)

    def test_the_line_with_the_setting(self):
        self.write("other.py", "enable_auto_commit = True")
        failure = self.of_consumer("kill", '"enable.auto.commit": True')
        self.assertEqual([one[:9] for one in failure["setting"]["frames"]], ["app.py:4:"])
        self.assertIn("urlopen", failure["stack"]["frames"][0])
        self.assertIn("The project sets", (self.folder / failure["report"]).read_text())


@pytest.mark.nightly(every=3)
class Slow(WithFailure):
    def test_the_default_of_the_library(self):
        self.write("other.py", "enable_auto_commit = False")
        self.assertIn("the default", self.of_consumer("kill")["setting"]["heading"])

    def test_a_timer_commits_while_the_program_waits_for_its_server(self):
        source = CONSUMER.replace("MORE", "").replace("time.sleep(1)", "").replace("10, 1", "1, 1")
        self.write("app.py", source.replace("pass", "time.sleep(30); raise"))
        failure = self.failure_of("server-down", "--reads", "orders", "--", PYTHON, "app.py")
        self.assertEqual(failure["mistake"], "commit-before-processing")

    def test_a_setting_in_any_file_that_the_program_reads(self):
        self.write("client.config", "enable.auto.commit=true")
        failure = self.of_consumer("kill", '**dict([open("client.config").read().split("=")])')
        self.assertIn("client.config:1", failure["setting"]["frames"][0])

    def test_a_variable_of_the_shell_is_no_default(self):
        with unittest.mock.patch.dict(os.environ, KAFKA_ENABLE_AUTO_COMMIT="true"):
            self.assertNotIn("setting", self.of_consumer("kill"))

    def test_a_stall_shows_where_its_record_was_handled(self):
        source = CONSUMER.replace("MORE", '"enable.auto.commit": False')
        hangs = "time.sleep(1e6)\n            consumer.commit(record)"
        self.write("app.py", source.replace("pass", hangs))
        options = "--reads", "orders", "--", PYTHON, "app.py"
        failure = self.failure_of("error-response", *options, status=STALLED)
        self.assertIn("urlopen", failure["stack"]["frames"][0])

    def test_a_crash_loop_shows_the_write_that_is_refused(self):
        self.write(
            "app.py",
            """
            import confluent_kafka, psycopg2
            settings = {"bootstrap.servers": "kafka", "auto.offset.reset": "earliest"}
            consumer = confluent_kafka.Consumer(settings | {"group.id": 1, "enable.auto.commit": 0})
            consumer.subscribe(["orders"])
            cursor = psycopg2.connect("").cursor()
            while True:
                for record in consumer.consume(1, 1):
                    cursor.execute("insert into paid values (%s)", [record.value().decode()])
                    cursor.connection.commit()
                    consumer.commit(record)
            """,
        )
        table = "--with", "postgres", "--setup", "postgres:create table paid (id text unique)"
        options = "--reads", "orders", "--writes", "postgres:select * from paid", "--faults", "kill"
        failure = self.app(STALLED, *table, *options, "--", PYTHON, "app.py")["failure"]
        self.assertIn("already exists", failure["cause"])
        self.assertIn("insert into", failure["stack"]["frames"][0])

    def test_a_stall_shows_the_subscription_that_was_not_renewed(self):
        self.write(
            "app.py",
            """
            import contextlib, time, urllib.request, pika
            def handle(channel, method, _, body):
                urllib.request.urlopen("http://bank/", body)
                channel.basic_ack(method.delivery_tag)
            channel = pika.BlockingConnection().channel()
            channel.basic_consume("orders", handle)
            with contextlib.suppress(pika.exceptions.AMQPError):
                channel.start_consuming()
            time.sleep(1e6)
            """,
        )
        options = "--with", "rabbitmq", "--reads", "rabbitmq:orders", "--", PYTHON, "app.py"
        stack = self.failure_of("lost-response", *options, status=STALLED)["stack"]
        self.assertIn("subscribes here", stack["heading"])
        self.assertIn("basic_consume", stack["frames"][0])

    @pytest.mark.needs("node")
    def test_a_source_map_and_a_timer_of_node(self):
        self.write("src/app.ts", "types\n\ntimer\nserver\nbody\nfetch().catch() // the write\n")
        mappings = {"version": 3, "sources": ["../src/app.ts"], "mappings": "AAEA" + ";AACA" * 5}
        inline = base64.b64encode(json.dumps(mappings).encode()).decode()
        self.write(
            "dist/app.js",
            """
            (async () => { for (;;) await new Promise((done) => setTimeout(done, 500)); })();
            require("http").createServer((request, response) => {
              request.on("data", async (body) => {
                await fetch("http://bank/", { method: "POST", body }).catch(() => {});
                response.end();
            }); }).listen(81);
            //# sourceMappingURL=data:application/json;base64,"""
            + inline,
        )
        frame = self.of_server("node", "dist/app.js")["stack"]["frames"][0]
        self.assertRegex(frame, "^src/app.ts:6 .*the write")

    @pytest.mark.needs("javac")
    def test_a_source_in_another_module(self):
        self.write("settings.gradle", "")
        self.write(
            "core/src/main/java/Api.java",
            """
            package shop;
            class Api {
              public static void main(String[] none) throws Exception {
                var address = new java.net.InetSocketAddress(81);
                var server = com.sun.net.httpserver.HttpServer.create(address, 0);
                server.createContext("/", order -> {
                  var call = new java.net.URL("http://bank/").openConnection();
                  call.setDoOutput(true);
                  order.getRequestBody().transferTo(call.getOutputStream());
                  call.getHeaderField(0);
                  order.sendResponseHeaders(200, -1);
                });
                server.start();
              }
            }
            """,
        )
        source = "core/src/main/java/Api.java"
        subprocess.run(["javac", "-d", "service", source], cwd=self.folder, check=True)
        self.folder /= "service"
        self.assertIn(f"../{source}:10", self.of_server("java", "shop.Api")["stack"]["frames"][0])
