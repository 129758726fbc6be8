"""Tests whole systems from the outside: services, clients, checks and late requests."""

import importlib.util
import pathlib
import unittest

import pytest

from applications.case import PYTHON, AppCase
from applications.mistakes import app
from support.program import FAULTLINE

SCRIPT = pathlib.Path(__file__).resolve().with_name("systems_worker.py")
BUY = f"{PYTHON} {SCRIPT} buy"
SERVICES = f"""
with = "redis"
service.shop.command = ["{PYTHON}", "{SCRIPT}", "shop"]
service.stock = {{ command = ["{PYTHON}", "{SCRIPT}", "stock"], hosts = ["stock.internal"] }}
"""
READS = 'reads = "http://shop:8080/orders"\nrecords = 8\nconcurrency = 2\n'
CLIENTS = f'client = {{ command = ["{PYTHON}", "{SCRIPT}", "buy"], count = 3 }}\n'
CHECK = 'check."no leak" = "redis:SDIFF reserved sold cancelled"\n'


class WithSystem(AppCase):
    def search(self, status, keys, words="", faults="lost-response", settle="3m"):
        text = f'{SERVICES}environment.WORDS = "{words}"\n{keys}'
        (self.folder / "faultline.toml").write_text(text)
        result = app(FAULTLINE, self.folder, "--faults", faults, "--settle", settle)
        self.assertEqual(result["status"], status, result["text"])
        return result

    def check_overtaking(self, words):
        result = self.search(1, READS + CHECK, "overtaken " + words, "late-request")
        self.assertRegex(result["failure"]["cause"], "/reserve' of shop arrived 65 s late.*/cancel")
        return result


@pytest.mark.ci
class Quick(WithSystem):
    def test_a_cancel_overtakes_its_reservation(self):
        result = self.check_overtaking("")
        bad, good = (one["steps"] for one in result["failure"]["sequences"])
        self.assertEqual([step["label"] for step in bad[-2:]], ["POST /reserve", "SADD reserved"])
        self.assertEqual(good[-1]["label"], "SADD sold")
        self.assertIn("of the 8 requests", result["text"])
        self.assertIn("call_stock", str(result["failure"]["stack"]))
        replay = self.call(1, "run", result["failure"]["report"], "--allow-commands").text
        self.assertIn("this run matches the report", replay)
        self.assertIn("SDIFF", self.call(2, "run", result["failure"]["report"]).text)

    def test_an_order_that_is_rightly_cancelled_is_no_loss(self):
        result = self.search(0, CLIENTS + CHECK + f'prepare = "{BUY}"', "localhost")
        self.assertEqual(result["verdict"], "1 check held")
        self.assertIn("5 of 5 requests confirmed", result["text"])
        self.assertTrue(result["deterministic"])

    def test_what_has_no_verdict(self):
        result = self.search(2, READS + 'check.typo = "sh:no-such-command"')
        self.assertIn("the check 'typo' could not run", result["reason"])
        self.assertEqual(self.search(1, CLIENTS + CHECK, "refuses")["verdict"], "tested nothing")

    def test_mistakes_in_the_file_have_their_place(self):
        for keys, message in (
            (CHECK, "faultline.toml:6:1: check: the test has no input"),
            (CLIENTS, "faultline.toml:6:1: client: nothing would be verified"),
            (READS + 'check.a = "rediss:GET a"', "did you mean 'redis'"),
            (READS + 'service.third.comand = ["x"]', "did you mean 'command'"),
        ):
            self.assertIn(message, self.search(2, keys)["reason"])


@pytest.mark.nightly(every=3)
class Slow(WithSystem):
    def test_a_check_gets_the_settle_time_and_must_stay_true(self):
        self.search(0, READS + CHECK, "slowly", settle="2h")
        result = self.search(1, READS + CHECK, "relapses", settle="2h")
        self.assertIn("ghost-1", result["failure"]["impact"])

    def test_a_check_that_fails_without_faults_is_a_failure(self):
        result = self.search(1, READS + 'check.none = "redis:SMEMBERS sold"')
        self.assertEqual(result["faults"]["none"]["rule"], "check-failed")

    def test_a_check_that_must_always_hold(self):
        always = 'check.a = {{ query = "redis:SDIFF {}", always = true }}'.format
        result = self.search(0, READS + always("sold reserved"), faults="server-down")
        self.assertGreater(result["checks"]["a"]["skipped"], 0)
        self.search(1, READS + always("reserved sold cancelled"), faults="late-request")

    def test_the_services_stand_still_during_a_check(self):
        count = "$(redis-cli -h redis scard reserved)"
        script = f"a={count}; sleep 1; [ $a = {count} ] || echo moved"
        self.search(0, READS + f'check.a = {{ query = "sh:{script}", always = true }}')

    def test_a_check_that_breaks_after_a_fault_gives_no_verdict(self):
        self.search(6, READS + 'check.a = "sh:[ $(redis-cli -h redis scard cancelled) = 0 ]"')

    def test_a_sample_that_breaks_gives_no_verdict(self):
        script = "[ $(redis-cli -h redis scard cancelled) = 0 -o -e /tmp/late ]"
        keys = f'check.a = {{ query = "sh:{script}", always = true }}\n'
        self.search(6, READS + keys + 'check.0 = "sh:touch /tmp/late"', faults="late-request")

    def test_a_client_that_reaches_nobody_has_tested_nothing(self):
        result = self.search(1, CHECK + 'client = "redis-cli -h shop -p 1 ping; true"')
        self.assertIn("'connect shop:1' got no connection", result["reason"])

    def test_each_service_has_its_own_secrets(self):
        (self.folder / "shop.env").write_text("WORDS=forgets Secret-4711\n")
        keys = 'service.shop.env_file = "shop.env"\n'
        report = self.search(1, READS + CHECK + keys, "${UNSET:-other}")["failure"]["report"]
        self.assertNotIn("Secret-4711", (self.folder / report).read_text())
        replay = self.call(
            1, "app", "--exec", "--", FAULTLINE, "run", report, "--allow-commands"
        ).text
        self.assertIn("this run matches the report", replay)

    def test_a_service_that_dials_itself_reaches_no_other_one(self):
        self.search(0, READS + CHECK, "dials-itself")
        result = self.search(2, READS + CHECK, "dials-itself late")
        self.assertIn("a port of its own", result["reason"])

    def test_the_history_has_each_attempt(self):
        self.search(1, READS + 'check.a = "stock:sed -n /open/p $FAULTLINE_HISTORY"')
        twice = """check.a = "sh:cut -d, -f3 $FAULTLINE_HISTORY | sort | uniq -d"\n"""
        self.search(0, READS + twice)
        self.search(1, READS + twice + "retries = 1")

    def test_a_system_that_serves_nobody_has_stalled(self):
        self.search(3, CLIENTS + CHECK, "breaks optional")
        self.search(3, READS + CHECK, "breaks")

    def test_the_commands_of_antithesis(self):
        (self.folder / "main").mkdir()
        for name, script in {
            "first_seed": "touch /tmp/seeded",
            "parallel_driver_buy": f"test -e /tmp/seeded && {BUY}",
            "anytime_log": "echo all is well",
            "eventually_leak": "! redis-cli -h redis --raw sdiff reserved sold cancelled | grep .",
            "helper_unused": "false",
        }.items():
            (self.folder / "main" / name).write_text(f"#!/bin/sh\n{script}\n")
            (self.folder / "main" / name).chmod(0o755)
        keys = 'test_commands = "main"'
        self.search(0, keys)
        self.assertEqual(self.search(1, keys, "forgets")["failure"]["check"], "eventually_leak")
        self.assertIn("parallel_driver_buy", self.search(1, keys, "insists")["failure"]["check"])

    def test_the_other_drivers_of_antithesis(self):
        orders = f"for n in 1 2 3; do CLIENT=$n$CLIENT {BUY}; done"
        alone = f"mkdir /tmp/lock && {orders} && rmdir /tmp/lock && echo >> /tmp/runs"
        for driver, runs in (("serial", "-ge 3"), ("singleton", "= 1")):
            (self.folder / driver).mkdir()
            scripts = {f"{driver}_driver_a": alone, "finally_a": f"[ $(wc -l < /tmp/runs) {runs} ]"}
            for name, script in scripts.items():
                (self.folder / driver / name).write_text(f"#!/bin/sh\n{script}\n")
                (self.folder / driver / name).chmod(0o755)
            result = self.search(0, f'test_commands = "{driver}"')
            self.assertGreater(result["checks"]["finally_a"]["runs"], 0)

    def test_the_two_keys_of_a_request_differ(self):
        body = """input_template = '{"id": "{{id}}", "way": "{{key}}>{{other_key}}"}'\nkeys = 2\n"""
        self.search(0, READS + body + """check.a = "sh:sed '/1>2/d; /2>1/d' $FAULTLINE_HISTORY" """)

    @unittest.skipUnless(importlib.util.find_spec("grpc"), "needs python3-grpcio")
    def test_grpc(self):
        self.check_overtaking("grpc")
        self.search(1, READS + CHECK, "grpc forgets", "error-response")
        self.search(0, READS + CHECK, "grpc", "late-request,error-response")
