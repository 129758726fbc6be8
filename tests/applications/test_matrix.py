"""Tests from the outside that requests which move no record get faults, and that the result says
which have not."""

import pathlib
import signal
import subprocess
import time
from xml.etree import ElementTree

import pytest

from applications.case import PYTHON, AppCase
from applications.mistakes import app
from support.program import FAULTLINE

SCRIPT = pathlib.Path(__file__).resolve().with_name("matrix_worker.py")
QUEUE = ("--with", "redis", "--setup", "redis:xgroup create in g 0 mkstream", "--reads", "redis:in")
PRINTS = (*QUEUE, "--writes", "-", "--id", "input")
PAYS = ("--with", "http://pay:80")
CHARGES = (*QUEUE, *PAYS, "--writes", "pay:POST /charges", "--dead-letter", "redis:dead")
TABLE = "create table invoices (reference varchar(99));\n"
FUNCTIONS = {
    "postgres": "create function add_invoice(r text) returns void language sql "
    "as 'insert into invoices values (r)';",
    "mariadb": "delimiter //\ncreate function add_invoice(r text) returns int "
    "begin insert into invoices values (r); return 1; end //",
}


def cells_of(result, state):
    return {
        (row["request"], row["phase"], f"{cell['fault']} {cell['variant']}".strip())
        for row in result["matrix"]["rows"]
        for cell in row["cells"]
        if cell["state"] == state
    }


class WithWorker(AppCase):
    def search(self, status, options, *name):
        """Makes a default search of the chosen kinds, which has no budget."""
        command = ("--records", 48, "--settle", "3m", "--", PYTHON, SCRIPT, *name)
        result = app(FAULTLINE, self.folder, *options, *command)
        self.assertEqual(result["status"], status, result["text"])
        return result

    def check(self, status, name, cell, *options):
        """The mistake fails in this cell, and the fixed version passes it."""
        self.assertIn(cell, cells_of(self.search(0, options, name, "fixed"), "passed"))
        result = self.search(status, options, name)
        self.assertEqual(cells_of(result, "failed"), {cell}, result["text"])
        return result


class Rows(WithWorker):
    @pytest.mark.ci
    def test_a_blocking_wait_meets_an_outage_and_the_report_draws_the_matrix(self):
        cell = ("redis-0: BZPOPMIN wake-up", "wait", "server-down")
        result = self.check(3, "gives_up_waiting", cell, *PRINTS, "--faults", "server-down")
        report = self.folder / result["failure"]["report"]
        self.assertIn('title="server-down (failed)"', report.read_text())
        self.call(3, *result["failure"]["command"].split()[1:])

    @pytest.mark.nightly(every=3)
    def test_a_slow_heartbeat_meets_a_broken_connection(self):
        cell = ("pay-0: PUT /alive", "background", "lost-response")
        self.check(3, "stops_with_its_heartbeat", cell, *PRINTS, *PAYS, "--faults", "lost-response")

    @pytest.mark.nightly(every=3)
    def test_a_request_of_the_start_meets_a_broken_connection(self):
        cell = ("pay-0: GET /settings", "start-up", "lost-response")
        self.check(1, "starts_without_settings", cell, *PRINTS, *PAYS, "--faults", "lost-response")

    @pytest.mark.ci
    def test_an_error_handler_is_killed(self):
        cell = ("redis-0: RPUSH dead", "provoked", "kill before")
        self.check(1, "acks_before_dead_letter", cell, *CHARGES, "--faults", "kill,error-response")

    @pytest.mark.nightly(every=3)
    def test_a_kill_must_not_lose_the_dead_letter_of_a_refused_record(self):
        cell = ("redis-0: RPUSH dead", "provoked", "kill before")
        self.check(1, "acks_before_refused_letter", cell, *CHARGES, "--faults", "kill,refusal")

    @pytest.mark.nightly(every=3)
    def test_a_dropped_update_is_not_overwritten(self):
        options = ("--reads", "in", *PAYS, "--writes", "pay:PUT /users")
        options += ("--guarantee", "last-value", "--faults", "error-response")
        cell = ("pay-0: PUT /users/*", "work", "error-response 504")
        self.assertIn(cell, cells_of(self.search(0, options, "drops_updates", "fixed"), "passed"))
        self.search(1, options, "drops_updates")

    @pytest.mark.nightly(every=3)
    def test_the_result_names_the_untested_cells_and_thorough_leaves_none(self):
        options, worker = (*PRINTS, *PAYS, "--faults", "kill"), "starts_without_settings"
        result = self.search(6, (*options, "--runs", 2, "--verbose"), worker)
        self.assertRegex(result["text"], r"pay-0: GET /settings \(start-up\)\s+kill before")
        self.assertIn("'pay-0: GET /settings'", result["conditions"]["matrix"])
        matrix = self.search(0, (*options, "--thorough"), worker)["matrix"]
        self.assertEqual(matrix["tested"], matrix["cells"], matrix)


class Databases(WithWorker):
    @pytest.mark.nightly(every=3)
    def test_the_database_says_which_query_writes(self):
        for server, function in FUNCTIONS.items():
            (self.folder / "schema.sql").write_text(TABLE + function)
            options = (*QUEUE, "--with", server, "--setup", "schema.sql")
            options += ("--writes", f"{server}:select * from invoices", "--faults", "lasting-error")
            result = self.search(1, options, "skips_in_read_only_database")
            cell = (f"{server}-0: SELECT add_invoice", "work", "lasting-error")
            self.assertEqual(cells_of(result, "failed"), {cell})
            self.assertEqual(result["failure"]["mistake"], "redis-ack-after-failure")
            self.assertNotIn("SELECT upper", str(result["matrix"]))


class Storms(WithWorker):
    BREAKS = (*PRINTS, *PAYS, "--faults", "lost-response")

    @pytest.mark.ci
    def test_a_count_that_is_never_reset_needs_a_storm(self):
        result = self.search(3, (*self.BREAKS, "--junit", "junit.xml"), "counts_all_failures")
        self.assertEqual(result["faults"]["storm"]["failures"], 1)
        self.assertEqual(result["failure"]["faults"], 4)
        # The storm goes on to break the connection to Redis, which is not why it has stalled.
        self.assertNotIn("never subscribed", result["text"])
        case = ElementTree.parse(self.folder / "junit.xml").find(".//*[@name='storm']/failure")
        self.assertEqual(case.get("message"), result["failure"]["text"])
        self.assertEqual(result["faults"]["storm"]["cause"], result["failure"]["cause"])

    @pytest.mark.nightly(every=3)
    def test_ctrl_c_keeps_the_explanation_of_a_shrunk_storm(self):
        command = (FAULTLINE, "app", *PRINTS, *PAYS, "--faults", "lost-response,storm")
        command += (
            "--records",
            "48",
            "--settle",
            "3m",
            "--",
            PYTHON,
            SCRIPT,
            "counts_all_failures",
        )
        with subprocess.Popen(
            command, cwd=self.folder, stdout=subprocess.PIPE, text=True
        ) as search:
            self.addCleanup(search.kill)
            while search.poll() is None and not any(self.folder.rglob("report.html")):
                time.sleep(0.01)
            # The last replay is under way. It takes too long, as that of a slow program would.
            for number in (signal.SIGINT, signal.SIGALRM):
                time.sleep(0.05)
                search.send_signal(number)
            output, _ = search.communicate()
        self.assertIn("Shrunk from seed", output)

    @pytest.mark.ci
    def test_chosen_storms_need_a_run(self):
        options = (*PRINTS, "--faults", "kill,storm", "--runs", 1)
        self.assertEqual(self.search(6, options, "gives_up_waiting")["untried"], ["storm"])

    @pytest.mark.nightly(every=3)
    def test_a_program_may_give_up_and_exit(self):
        result = self.search(0, self.BREAKS, "counts_all_failures", "fixed")
        self.assertEqual(result["storms"], 2)
        self.assertIn("crash", result["faults"]["storm"]["warnings"])

    @pytest.mark.nightly(every=3)
    def test_a_dead_letter_gets_the_errors_of_its_server(self):
        options = (*CHARGES, "--faults", "lasting-error", "--skip-faults", "storm")
        result = self.search(1, options, "ignores_refused_letter")
        cell = ("redis-0: RPUSH dead", "provoked", "lasting-error")
        self.assertEqual(cells_of(result, "failed"), {cell})
