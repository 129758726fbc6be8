"""End-to-end tests of servers that run as unmodified programs. A Python server and Faultline's own
binary act as third-party servers."""

import json

import pytest

from applications import servers
from support.program import FAULTLINE, InFolder

JOURNAL = "journal/power-loss.toml"
SERVER = ["python3", "examples/servers/journal/server.py", "{{data}}"]
BROKER = """
like = "kafka-4"
duration = "3s"
topic = [{ name = "orders", replication = 1, config = { "flush.messages" = %d } }]
producer = [{ name = "writer", every = "50ms" }]
fault = [{ at = "2s", kind = "power_loss", node = "leader of orders-0", restart_after = "100ms" }]
[cluster]
brokers = 1
program.command = ["%s", "broker", "--data", "{{data}}", "--listen", "{{name}}:9092", "--set", "node.id={{number}}"]
program.ready.port = 9092
"""
ZOOKEEPER = """
system = "zookeeper"
duration = "3s"
client = [{ name = "one", workload = "register" }, { name = "two", workload = "register" }]
fault = [{ at = "1s", kind = "power_loss", node = "server-1", restart_after = "100ms" }]
[ensemble]
servers = 1
program.command = ["%s", "zookeeper", "--data", "{{data}}", "--listen", "{{name}}:2181"]
program.ready.port = 2181
"""


def command(index, words):
    return "--set", f"program[{index}].command={json.dumps(words)}"


SYNCING = command(0, [*SERVER, "--sync"])


class Servers(InFolder):
    def text_of(self, status, *words):
        return " ".join(self.call(status, *words, cwd=servers.ROOT).text.split())

    def journal(self, status, *options):
        return self.text_of(status, "run", servers.EXAMPLES / JOURNAL, "--no-shrink", *options)

    def scenario(self, status, text):
        (self.folder / "scenario.toml").write_text(text)
        return self.text_of(status, "run", self.folder / "scenario.toml", "--no-shrink")

    @pytest.mark.ci
    def test_a_loss_is_found_shrunk_and_shown_with_the_lines_of_the_server(self):
        self.text_of(
            1,
            "hunt",
            "--focus",
            servers.EXAMPLES / JOURNAL,
            "--first",
            "--budget",
            "5m",
            "--out",
            self.folder,
        )
        (page,) = self.folder.glob("*/report.html")
        self.assertIn("printed: listening, with 0 words", page.read_text())
        self.assertEqual(
            (page.parent / "scenario.toml").read_text().count('kind = "power_loss"'), 1
        )
        self.assertIn(
            "event for event", self.text_of(1, "run", page, "--no-shrink", "--allow-commands")
        )

        broken = command(1, ["false"])
        told = self.text_of(1, "run", page.parent / "scenario.toml", "--allow-commands", *broken)
        self.assertIn("tested nothing", told)

    @pytest.mark.ci
    def test_a_server_that_syncs_loses_nothing_and_its_seeds_repeat(self):
        self.journal(0, *SYNCING, "--seeds", "1..3", "--twice")

    @pytest.mark.nightly(every=3)
    def test_a_killed_server_keeps_what_it_has_not_synced(self):
        self.journal(0, "--set", 'chaos={kill={every="1s"}}')

    @pytest.mark.nightly(every=3)
    def test_a_file_whose_directory_was_not_synced_can_vanish_under_posix(self):
        self.journal(1, *SYNCING, "--set", "program[0].file_system=posix", "--seeds", "1..6")

    @pytest.mark.nightly(every=3)
    def test_a_server_that_cannot_start_shows_its_last_lines(self):
        told = self.journal(1, *command(0, [*SERVER[:2], "{{data}}/missing"]))
        self.assertIn("journal-0 has exited with status 1", told)
        self.assertIn("FileNotFoundError", told)

    @pytest.mark.nightly(every=3)
    def test_a_server_that_refuses_root_is_started_again_as_nobody(self):
        def server(complaint):
            return command(
                0,
                [
                    "sh",
                    "-c",
                    f"[ $(id -un) = nobody ] && exec {' '.join(SERVER)} --sync; echo {complaint}; "
                    "exit 1",
                ],
            )

        self.journal(0, *server("cannot be run as root"))
        self.assertIn(
            "has exited with status 1", self.journal(1, *server("the root page is damaged"))
        )

    @pytest.mark.nightly(every=3)
    def test_a_server_that_ends_by_itself_fails_the_run_unless_that_is_tolerated(self):
        ends = (
            *command(
                0, ["sh", "-c", f"timeout 3 {' '.join(SERVER)} --sync; echo out of luck; exit 7"]
            ),
            "--set",
            "chaos={}",
        )
        told = self.journal(3, *ends)
        self.assertIn("server-exited", told)
        self.assertIn("out of luck", told)
        self.journal(0, *ends, "--set", 'checks.tolerate=["server-exited"]')

    @pytest.mark.nightly(every=3)
    def test_a_seed_that_does_not_repeat_says_so(self):
        real = command(
            0, ["sh", "-c", f"cat /proc/sys/kernel/random/uuid; exec {' '.join(SERVER)}"]
        )
        self.assertIn("diverged", self.journal(1, *real, "--seeds=2"))
        self.assertNotIn("diverged", self.journal(1, "--seeds=2"))

    @pytest.mark.nightly(every=3)
    def test_a_client_that_prints_no_history_tests_nothing(self):
        silent = (*command(1, ["true"]), *command(2, ["true"]), "--set", "program[2].role=client")
        self.assertIn("no client has printed", self.journal(1, *silent))

    @pytest.mark.ci
    def test_a_power_loss_reaches_a_store_outside_the_data_directory(self):
        elsewhere = [*SERVER[:2], "/tmp"]
        self.assertIn("lost-element", self.journal(1, *command(0, elsewhere), "--seeds=1..2"))
        self.journal(0, *command(0, [*elsewhere, "--sync"]))

    @pytest.mark.ci
    def test_a_run_that_could_not_see_a_loss_is_not_valid(self):
        elsewhere = command(0, [*SERVER[:2], "/tmp"])
        emptied = "--set", "chaos={}", "--set", 'fault=[{ at = "1s", kind = "start_empty" }]'
        self.assertIn("no server has written to {{data}}", self.journal(1, *elsewhere, *emptied))
        self.assertIn("final program reader-0", self.journal(1, *SYNCING, *command(2, ["true"])))
        damaged = command(1, ["echo", '{"type": "ok", "f": "read",}'])
        self.assertIn("expected one JSON object", self.journal(1, *SYNCING, *damaged))

    @pytest.mark.nightly(every=3)
    def test_a_damaged_event_is_cut_with_the_mark_that_the_mask_of_secrets_needs(self):
        damaged = command(1, ["echo", '{"type": "ok", "f": "' + "x" * 300])
        self.assertIn("xxx ...: expected", self.journal(1, *SYNCING, *damaged))

    @pytest.mark.nightly(every=3)
    def test_programs_that_are_stopped_at_the_end_come_back_or_end(self):
        stops = [
            f'{{at="900ms", kind="stop", node="{node}", restart_after="2m"}}'
            for node in ("journal-0", "writer-0")
        ]
        self.journal(
            0, "--set", "duration=1s", "--set", "chaos={}", "--set", f"fault=[{', '.join(stops)}]"
        )

    @pytest.mark.ci
    def test_mistakes_of_the_scenario_are_named(self):
        self.assertIn("total-queue", self.journal(2, "--set", "checker=sets"))
        self.assertIn("{{data}}", self.journal(2, *command(0, [*SERVER[:2], "{{date}}"])))

    @pytest.mark.nightly(every=3)
    def test_our_kafka_clients_check_a_broker_that_is_a_program(self):
        self.scenario(0, BROKER % (1, FAULTLINE))
        self.assertIn("lost-write", self.scenario(1, BROKER % (1000000, FAULTLINE)))

    @pytest.mark.nightly(every=3)
    def test_our_zookeeper_clients_check_a_server_that_is_a_program(self):
        self.scenario(0, ZOOKEEPER % FAULTLINE)
