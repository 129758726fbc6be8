"""Tests that `faultline init` proves its file, or says what is missing."""

import json
import os
import pathlib
import pty
import shutil
import signal
import subprocess
import tomllib
import unittest

import pytest

from applications.case import PYTHON, InProject
from support.program import FAULTLINE

WORKER = pathlib.Path(__file__).resolve().parent / "project/init_worker.py"
SORTER = WORKER.with_name("sorting_worker.py")
PAID = '{"kind": "paid", "order_id": "a"}'


class WithInit(InProject):
    def written(self):
        file = tomllib.loads((self.folder / "faultline.toml").read_text())
        (test,) = file["test"].values() if "test" in file else [file]
        return test

    def init(self, status, *words):
        text = self.command(status, "init", "--force", *words).stdout
        self.assertEqual("Next:" in text, status == 0, text)
        return text, self.written()

    def watch(self, status, mode, *options):
        return self.init(status, *options, "--", PYTHON, WORKER, mode)


@pytest.mark.ci
class Quick(WithInit):
    def test_the_complaints_of_the_program_lead_to_its_record(self):
        self.write("order-fixtures/package-lock.json", '{"name": "api"}')
        _, test = self.watch(0, "strict")
        self.assertEqual(json.loads(test["input_template"])["amount"], 1)
        self.assertEqual(test["writes"], ["invoices"])

    def test_runs_show_the_result_the_dead_letters_and_the_id(self):
        record = '{"shop_id": "north", "bill": "B-1"}'
        _, test = self.init(0, "--sample", record, "--", PYTHON, SORTER)
        self.assertEqual((test["writes"], test["dead_letter"]), (["failed-payments"], ["cellar"]))
        self.assertEqual(test["input_template"], '{"shop_id":"north","bill":"B-{{number}}"}')

    def test_a_served_document_gives_the_route_and_the_body(self):
        _, test = self.watch(0, "documented-api")
        self.assertEqual(test["reads"], ["http://localhost:8080/v2/orders"])
        self.assertEqual(test["writes"], ["orders"])

    def test_a_write_at_the_start_proves_nothing(self):
        text, test = self.watch(6, "api")
        self.assertNotIn("writes", test)
        self.assertIn("--reads", text)

    def test_the_error_of_a_program_that_does_not_start_comes_first(self):
        script = "echo Error: no licence; seq 20; exit 3"
        text, _ = self.init(6, "--", "sh", "-c", script)
        self.assertEqual(text.splitlines()[1], "  Error: no licence")
        ran = self.command(2, "app", "--writes", "out", "--", "sh", "-c", script)
        self.assertIn("Error: no licence", ran.stderr)

    def test_ctrl_c_keeps_what_is_known(self):
        with subprocess.Popen(
            [FAULTLINE, "init", "--", PYTHON, WORKER, "spins"],
            cwd=self.folder,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        ) as init:
            next(line for line in init.stdout if "with input" in line)
            init.send_signal(signal.SIGINT)
            self.assertIn("interrupted", init.stdout.read())
        self.assertEqual((init.returncode, self.written()["reads"]), (130, ["orders"]))


@pytest.mark.nightly(every=3)
class Slow(WithInit):
    def test_a_route_of_the_readme_is_confirmed_by_a_request(self):
        self.write("README.md", "POST /v1/orders is gone, POST /v2/calls fails. POST /v2/orders")
        self.assertEqual(self.watch(0, "api")[1]["reads"], ["http://localhost:8080/v2/orders"])

    def test_runs_show_the_retries_and_where_a_refusal_and_an_outage_lead(self):
        command = PYTHON, SORTER, "retries", "calls"
        _, test = self.init(0, "--sample", '{"bill": "a"}', "--", *command)
        self.assertEqual(test["reads"], ["orders"])
        self.assertEqual(test["dead_letter"], ["cellar", "attic", "shed"])

    def test_a_send_that_times_out_leads_to_dead_letters(self):
        self.write(
            "worker.py",
            """
            from confluent_kafka import Consumer, Producer
            brokers = {"bootstrap.servers": "localhost:9092"}
            producer, consumer = Producer(brokers), Consumer(brokers | {"group.id": "g"})
            consumer.subscribe(["orders"])
            def sent(error, record):
                if error:
                    producer.produce("shed", record.value())
            while True:
                if (record := consumer.poll(1)) and not record.error():
                    producer.produce("bills", record.value(), on_delivery=sent)
                producer.poll(0)
            """,
        )
        self.assertEqual(self.init(0, "--", PYTHON, "worker.py")[1]["dead_letter"], ["shed"])

    def test_the_sql_of_mariadb_may_create_accounts(self):
        self.write("a.sql", "CREATE USER a;\nGRANT ALL\nON *.* TO a;\nFLUSH PRIVILEGES;\n")
        self.write("b.sql", "insert into nowhere values (1);\nselect 1;\n")
        options = "--with", "mariadb", "--setup", "a.sql", "--setup", "b.sql"
        self.assertRegex(self.init(6, *options, "--", "true")[0], "b.sql' exited.*\n.*nowhere")

    def test_the_dead_letters_of_a_guessed_record_are_no_result(self):
        self.assertIn("'cellar'. Is that a result", self.init(6, "--", PYTHON, SORTER, "logs")[0])
        _, test = self.init(0, "--", PYTHON, SORTER, "explains")
        self.assertEqual(test["writes"], ["failed-payments"])
        self.write("old-orders.json", '{"id": "a"}')
        self.write("orders.json", '{"bill": "a"}')
        self.assertEqual(self.init(0, "--", PYTHON, SORTER)[1]["writes"], ["failed-payments"])

    def test_a_queue_from_which_records_come_back_has_no_dead_letters(self):
        self.write(
            "worker.py",
            """
            import pika
            channel = pika.BlockingConnection().channel()
            back = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "jobs"}
            channel.queue_declare("errors", arguments=back | {"x-message-ttl": 1000})
            channel.queue_declare("jobs")
            for _, own, body in channel.consume("jobs", auto_ack=True):
                aside = "cellar" if own.headers and "x-death" in own.headers else "errors"
                channel.basic_publish("", "done" if b'"id"' in body else aside, body)
            """,
        )
        _, test = self.init(0, "--with", "rabbitmq", "--", PYTHON, "worker.py")
        self.assertEqual(test["dead_letter"], ["rabbitmq:cellar"])

    def test_each_address_reaches_its_own_server(self):
        first = '{image: redis, ports: ["7001:6379"]}'
        second = '{image: redis, ports: ["6379:6379"]}'
        self.write("compose.yaml", f"services: {{a: {first}, b: {second}}}")
        script = """redis-cli -h a set name a; redis-cli -h b set name b
            echo got $(redis-cli get name) $(redis-cli -h host.docker.internal -p 7001 get name)"""
        self.assertIn("got b a", self.init(6, "--", "sh", "-c", script)[0])

    def test_two_databases_in_one_server(self):
        script = "psql -d one -c '' && psql -d two -c '' && echo has both"
        text, _ = self.init(6, "--with", "postgres", "--", "sh", "-c", script)
        self.assertIn("has both", text)

    def test_an_aggregate_and_a_producer(self):
        self.assertEqual(self.watch(0, "sum")[1]["guarantee"], "last-value")
        self.assertEqual(self.watch(0, "producer")[1]["writes"], ["ticks"])

    def test_traces_and_printed_lines_are_no_result_by_default(self):
        self.assertFalse(self.watch(6, "traces")[1].get("writes"))
        self.assertEqual(self.watch(0, "traces", "--writes", "-")[1]["writes"], ["-"])

    def test_a_run_that_does_not_end_is_bounded(self):
        text, _ = self.watch(6, "spins", "--sample", PAID, "--run-time", "5s")
        self.assertIn("--run-time", text)

    def answer(self, mode, lines):
        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        os.write(keyboard, lines.encode() + b"\n\n\n\n")
        command = [FAULTLINE, "init", "--", PYTHON, WORKER, mode]
        streams = {"stdin": terminal, "stderr": terminal, "stdout": subprocess.DEVNULL}
        subprocess.run(command, cwd=self.folder, check=True, timeout=300, **streams)
        return self.written()

    def test_a_terminal_gets_a_question(self):
        self.assertIn("paid", self.answer("picky", PAID)["input_template"])

    def test_the_id_goes_into_the_member_by_which_the_program_deduplicates(self):
        _, test = self.watch(0, "once", "--sample", '{"ticket": "t-17", "user_id": "a"}')
        self.assertEqual(json.loads(test["input_template"])["ticket"], "t-{{number}}")
        self.assertNotIn("dead_letter", test)  # It reads orders-dlt, but never writes there.

    def test_a_program_that_reads_one_partition(self):
        self.assertEqual(self.watch(0, "one-partition")[1]["partitions"], 1)

    def test_the_question_about_a_cache_names_its_answer(self):
        self.assertIn("only 'invoices'", self.watch(6, "caches")[0])
        self.assertIn("only 'redis:hgetall totals'", self.watch(6, "marks")[0])
        _, test = self.watch(0, "marks", "--writes", "redis:hgetall totals")
        self.assertEqual(test["guarantee"], "last-value")

    def test_a_key_that_may_be_a_result_is_asked_for(self):
        self.assertIn("'redis:keys order:*' is a result or a cache", self.watch(6, "stores")[0])
        (self.folder / "faultline.toml").unlink()
        both = ["invoices", "redis:keys order:*"]
        self.assertEqual(self.answer("stores", "\n".join(both))["writes"], both)
        for mode in ("expires", "looks-up"):
            self.assertIn("a result or a cache", self.watch(6, mode)[0])

    def test_an_option_names_a_server_that_is_yet_to_be_found(self):
        self.watch(0, "stores", "--writes", "redis:keys order:*")
        self.watch(0, "stores", "--check", "redis:keys wrong:*")
        self.assertIn("no server 'reddis'", self.watch(6, "stores", "--writes", "reddis:keys *")[0])

    def test_an_output_that_is_overwritten_is_no_result(self):
        self.assertEqual(self.watch(0, "status")[1]["writes"], ["invoices"])

    def test_records_without_the_key_of_the_program_are_passed_over(self):
        self.write("old-orders.json", '{"shop_id": "a"}')
        self.write("orders.json", '{"user_id": "a"}')
        self.assertIn("id", json.loads(self.watch(0, "by-id")[1]["input_template"]))
        self.assertIn("a result or a cache", self.watch(6, "by-id-cached")[0])
        _, test = self.watch(0, "by-id-cached", "--writes", "redis:hgetall orders")
        self.assertIn("id", json.loads(test["input_template"]))

    def test_a_record_that_goes_elsewhere_does_not_replace_one_that_is_overwritten(self):
        self.write("orders.json", '{"id": "a", "state": "paid"}')
        self.assertIn("overwrites", self.watch(6, "unrouted")[0])
        self.write("orders.json", '{"invoice_id": "a"}')
        _, test = self.watch(0, "by-id", "--writes", "invoices", "--writes", "redis:hgetall orders")
        self.assertIn("invoice_id", test["input_template"])

    def test_a_check_decides_after_messages_that_have_an_effect(self):
        options = "--reads", "orders", "--check", "sh:true"
        for mode in ("traces", "counts-skipped", "picky"):
            self.assertIn("nothing to check", self.watch(6, mode, *options)[0])
        self.watch(0, "relay", *options)

    def test_the_configuration_stays_out_of_the_file(self):
        url = "http://localhost:7000/hooks/xkqhunterwmz8h3jd7rtq1o"
        self.write("orders.json", json.dumps({"id": "a", "pin": "hunter", "url": url}))
        self.watch(0, "webhook")
        self.assertNotIn("hunter", (self.folder / "faultline.toml").read_text())

    def test_an_env_file_that_the_program_does_not_load(self):
        self.write("local.env", "MODE=relay")
        _, test = self.init(0, "--", "sh", "-uc", f"exec {PYTHON} {WORKER} $MODE")
        self.assertEqual(test["env_file"], ["local.env"])
        self.assertNotIn("env_file", self.watch(0, "strict")[1])
        self.assertNotIn("env_file", self.init(6, "--", "false")[1])

    def test_the_migrations_of_a_tool_create_a_missing_table(self):
        words = "--with", "postgres", "--", "psql", "-c", "select paid from orders"
        script = """import os; os.system("psql -c 'create table orders ()'")"""
        self.write("manage.py", script)
        self.assertNotIn("setup", self.init(6, *words)[1])
        self.write("manage.py", script + "  # In place of django.")
        self.assertRegex(self.init(6, *words)[1]["setup"][0], "manage.py migrate$")
        self.write("migrations/1_a/migration.sql", "create table orders ();")
        self.write("migrations/2_b/migration.sql", "alter table orders add paid int;")
        self.assertIn("(0 rows)", self.init(6, *words)[0])

    @unittest.skipIf(shutil.which("mongod"), "needs a server that is not installed")
    def test_a_server_that_is_not_installed_is_what_is_missing(self):
        script = "import socket; socket.create_connection(('localhost', 27017))"
        text, _ = self.init(6, "--", PYTHON, "-c", script)
        self.assertIn("not complete. The program tries localhost:27017", text)

    def test_sql_elsewhere_in_the_repository_or_from_the_user(self):
        self.write("db/init.sql", "create table invoices ();")
        self.write("billing/README.md", "")
        self.folder /= "billing"
        script = 'psql -h localhost -U postgres -c "table $TABLE"; sleep 1000'
        words = "--env", "TABLE=invoices", "--", "sh", "-c", script
        self.assertRegex(self.init(6, *words)[0], '(?s)"invoices" does not exist.*--setup')
        given = "--with", "http://bank:80", "--setup", "../db/init.sql"
        self.assertIn("(0 rows)", self.init(6, *given, *words)[0])
        self.write("../.git", "")
        self.assertIn("(0 rows)", self.init(6, *words)[0])

    def test_a_program_that_replies_to_the_sender(self):
        self.write(
            "worker.py",
            """
            import pika
            channel = pika.BlockingConnection().channel()
            channel.queue_declare("calls")
            for _, own, body in channel.consume("calls", auto_ack=True):
                if own.reply_to:
                    channel.basic_publish("", own.reply_to, body)
            """,
        )
        _, test = self.init(0, "--with", "rabbitmq", "--", PYTHON, "worker.py")
        self.assertEqual(test["writes"], ["rabbitmq:replies"])

    def test_a_large_record(self):
        self.write("order.json", json.dumps(json.loads(PAID) | {"prices": [1.5] * 5000}))
        self.assertGreater(len(self.watch(0, "picky")[1]["input_template"]), 20_000)

    def test_all_built_services_need_a_check(self):
        for name, mode in (("api", "documented-api"), ("billing", "picky")):
            self.write(f"{name}/main.py", WORKER.read_text())
            lines = f"FROM python\nWORKDIR /srv\nCOPY . .\nCMD {PYTHON} /srv/main.py {mode}"
            self.write(f"{name}/Dockerfile", lines)
        self.write("compose.yaml", "services: {api: {build: api}, billing: {build: billing}}")
        text, test = self.init(6)
        self.assertIn("a system needs a check", text)
        self.assertEqual(test["reads"], ["http://api:8080/v2/orders"])
        self.init(0, "--check", "sh:true")
        self.assertIn("could not run", self.init(6, "--check", "sh:no-such-command")[0])

        self.write("billing/Dockerfile", "FROM scratch\nCMD ./not-built")
        self.assertIn("'billing' cannot be started", self.init(6, "--check", "sh:true")[0])

    @pytest.mark.needs("app/nats", "nats-server")
    def test_a_missing_stream_is_created(self):
        self.write(
            "worker.py",
            r"""
            import socket
            link = socket.create_connection(("localhost", 4222)).makefile("rwb", 0)
            link.write(b"CONNECT {}\r\nSUB _INBOX.a 1\r\n")
            link.write(b"PUB $JS.API.STREAM.INFO.SHOP _INBOX.a 0\r\n\r\n")
            print("found:", b"error" not in next(line for line in link if line.startswith(b"{")))
            """,
        )
        text, test = self.init(6, "--with", "nats", "--", PYTHON, "worker.py")
        self.assertEqual(test["setup"], ["nats:stream SHOP shop.>"])
        self.assertIn("found: True", text)

    def test_a_queue_that_the_server_names_and_the_properties_of_amqp(self):
        self.write(
            "worker.py",
            """
            import pika
            channel = pika.BlockingConnection().channel()
            channel.exchange_declare("events", "topic", durable=True)
            queue = channel.queue_declare("", exclusive=True).method.queue
            channel.queue_bind(queue, "events", "order.*")
            for _, own, body in channel.consume(queue, auto_ack=True):
                if (own.type, own.priority, own.user_id) == ("paid", 3, None):
                    channel.basic_publish("", "done", body)
            """,
        )
        record = {"value": "{{id}}", "headers": {"type": "paid", "amqp-priority": 3, "user-id": 7}}
        options = "--with", "rabbitmq", "--sample", json.dumps(record)
        _, test = self.init(0, *options, "--", PYTHON, "worker.py")
        self.assertEqual(test["reads"], ["rabbitmq:events/order.test"])
