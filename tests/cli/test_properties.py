"""Tests properties that are commands, the words that scenarios accept, and what `run` says about
linearizability."""

import json
import os
import re
import select
import subprocess

import pytest

from support.program import FAULTLINE, ROOT, InFolder

EXAMPLE = ROOT / "examples/properties/unique-offsets.toml"

QUIET = 'duration = "1s"\ntopic = [{ name = "t" }]\nproducer = [{ name = "writer" }]\n'
THREE = QUIET.replace("1s", "6s") + "cluster.brokers = 3\n"


class Case(InFolder):
    def run_text(self, status, text, *words):
        (self.folder / "s.toml").write_text(text)
        return self.call(status, "run", "s.toml", "--no-shrink", *words)

    def faults_of(self, text):
        (self.folder / "s.toml").write_text(text)
        page = self.call(0, "report", "s.toml", "--format", "html").stdout
        return json.loads(page.split('id="diagram-data">')[1].split("</script>")[0])["faults"][
            "items"
        ]


class Commands(Case):
    def with_command(self, status, script, more=""):
        return self.run_text(status, f"{QUIET}[[property]]\ncommand = {json.dumps(script)}\n{more}")

    @pytest.mark.ci
    def test_a_violation_is_shrunk_explained_and_reported_with_its_operations(self):
        said = self.call(1, "run", EXAMPLE, "--shrink", "--out", "out").stdout
        self.assertRegex(said, "Why property-violated:\n.* cut off")
        self.assertIn("'offsets are unique' is violated: op ", said)
        report = self.folder / "out/unique-offsets-seed-1"
        page = (report / "report.html").read_text()
        self.assertEqual(len(re.findall(r'"outcome":"ok",[^{}]*"offending":true', page)), 2)

        self.assertIn("unique_offsets.py", self.call(2, "run", report).stderr)
        replayed = self.call(1, "run", report, "--allow-commands").stdout
        self.assertIn("matches the report", replayed)

    def test_the_example_holds_with_acks_all(self):
        self.call(0, "run", EXAMPLE, "--set", "producer[0].acks=all", "--seeds", "3")

    def test_a_command_that_crashes_gives_no_verdict(self):
        for script, words in (
            ("python3 -c 'print(1); 1/0'", "ZeroDivisionError"),
            ("kill -SEGV $$", "signal 11"),
            ("exit 1", "status 1"),
            (["no-such-checker"], "cannot be started"),
            (["s.toml"], "write './s.toml'"),
        ):
            self.assertIn(words, " ".join(self.with_command(6, script).stdout.split()))
        self.assertIn("has no verdict", self.with_command(6, "sleep 60", 'timeout = "0.2s"').stdout)

    def test_the_headline_names_the_property(self):
        text = QUIET + '[[property]]\nname = "mine"\ncommand = "printf %0200d 0"\n'
        self.run_text(1, text, "--out", "out")
        summary = json.loads((self.folder / "out/s-seed-1/report.json").read_text())
        self.assertEqual(summary["headline"], "'mine' is violated")

    @pytest.mark.ci
    def test_late_output_counts_and_an_empty_command_is_refused(self):
        self.with_command(1, "(sleep 0.2; echo wrong) &")
        self.assertIn("expected a program", self.with_command(2, " ").stderr)

    @pytest.mark.ci
    def test_a_crash_that_a_pipeline_hides_is_mentioned(self):
        said = self.with_command(0, "python3 absent.py | cat").stdout
        self.assertIn("1 of them wrote to stderr", said)

    @pytest.mark.ci
    def test_a_command_counts_beyond_the_fault_model_too(self):
        text = THREE + '[[fault]]\nat = "1s"\nkind = "reformat"\n[[property]]\ncommand = "%s"\n'
        self.run_text(1, text % "echo op 1 is wrong")
        self.run_text(6, text % "exit 3")

    def check_end_with_faultline(self, script, *wrapper):
        os.mkfifo(self.folder / "alive")
        (self.folder / "s.toml").write_text(QUIET + f'[[property]]\ncommand = "{script}"\n')
        with subprocess.Popen([*wrapper, FAULTLINE, "run", "s.toml"], cwd=self.folder) as command:
            with open(self.folder / "alive") as pipe:
                command.kill()
                self.assertTrue(select.select([pipe], [], [], 30)[0])

    @pytest.mark.ci
    def test_the_children_of_a_command_do_not_outlive_faultline(self):
        self.check_end_with_faultline("sleep 50 > alive | cat")

    @pytest.mark.ci
    def test_a_command_does_not_outlive_a_kill_right_after_its_fork(self):
        slow_forks = "strace -D -f -o /dev/null -e inject=clone:delay_exit=1s"
        self.check_end_with_faultline("exec sleep 50 > alive", *slow_forks.split())

    @pytest.mark.ci
    def test_a_command_need_not_read_its_input_and_may_exit_with_1(self):
        self.with_command(0, "true")
        self.assertIn("wrong", self.with_command(1, "echo wrong; exit 1").stdout)


@pytest.mark.ci
class Words(Case):
    def test_the_words_that_people_try_are_accepted(self):
        text = THREE.replace('"t" }', '"t", replication_factor = 3 }')
        text = text.replace('"writer" }', '"writer", acks = "-1" }')
        for kind in ("network_partition", "delay", "crash"):
            text += f'[[fault]]\nat = "0.5s"\nkind = "{kind}"\n'
        ran = self.run_text(0, text)
        self.assertIn("1 kill, 1 partition, 1 slow_network", ran.stdout)
        self.assertRegex(ran.stderr, "'crash' means 'kill'.*power_loss")

    def test_a_server_that_is_still_stopping_at_the_end_comes_back(self):
        self.run_text(0, THREE + '[[fault]]\nat = "5.999s"\nkind = "stop"\nrestart_after = "60s"\n')

    def test_a_pause_holds_although_an_earlier_one_outlasts_its_process(self):
        faults = self.faults_of(
            QUIET.replace("1s", "4s")
            + """fault = [
                { at = "500ms", kind = "pause", for = "1s" },
                { at = "1s", kind = "kill", restart_after = "50ms" },
                { at = "1300ms", kind = "pause", for = "2s" },
            ]"""
        )
        pauses = [(fault["begin"], fault["end"]) for fault in faults if fault["name"] == "pause"]
        self.assertEqual(pauses, [(0.5, 1), (1.3, 3.3)])

    def test_a_random_seed_is_printed_and_replays(self):
        ran = self.run_text(0, QUIET, "--seed", "random", "--json")
        (first,) = json.loads(ran.stdout)["seeds"]
        self.assertIn(str(first["seed"]), ran.stderr)
        again = self.run_text(0, QUIET, "--seed", str(first["seed"]), "--json")
        self.assertEqual(json.loads(again.stdout)["seeds"][0]["hash"], first["hash"])

    def test_named_groups_are_cut_apart_until_the_end(self):
        (cut,) = self.faults_of(
            THREE + '[[fault]]\nat = "1s"\nkind = "partition"\nfor = "forever"\n'
            'groups = { east = ["broker-0", "writer-0"], west = ["broker-1", "broker-2"] }\n'
        )
        self.assertEqual(cut["target"], "broker-0, writer-0 <> broker-1, broker-2")
        self.assertEqual((cut["begin"], cut["end"]), (1, 6))


class Linearizability(Case):
    @pytest.mark.ci
    def test_each_run_says_what_it_has_checked(self):
        self.assertRegex(self.run_text(0, THREE).stdout, r"linearizable +yes; [1-9]\d* operations")
        unchecked = self.run_text(0, THREE, "--set", "checks.linearizable=false").stdout
        self.assertNotIn("linearizable", unchecked)

    @pytest.mark.ci
    def test_a_deposed_leader_is_excused_and_counted(self):
        said = self.call(
            0, "run", "stale-end", "--set", "checks.forbid=[]", "--set", "expect={}"
        ).stdout
        self.assertRegex(said, r"^valid(.|\n)* [1-9]\d* stale end")

    @pytest.mark.ci
    def test_a_forbidden_stale_end_is_a_no_and_needs_ends_that_are_read(self):
        self.assertRegex(self.call(0, "run", "stale-end").stdout, "linearizable +NO, with")
        text = THREE + 'cluster.config."unclean.leader.election.enable" = true\n'
        said = self.run_text(1, text + 'checks.forbid = ["stale-end"]\n').stdout
        self.assertRegex(said, "^tested nothing(.|\n)*no end was read")

    @pytest.mark.ci
    def test_only_this_check_finds_kip_207(self):
        words = ("run", "kip-207", "--seeds", "4", "--no-shrink", "--set", "expect={}")
        said = " ".join(self.call(1, *words).stdout.split())
        self.assertRegex(said, "not-linearizable.*had not been deposed")
        self.call(0, *words, "--set", "checks.linearizable=false")

    @pytest.mark.ci
    def test_a_tolerated_loss_stays_tolerated_and_the_gap_is_named(self):
        said = self.call(0, "run", "acks-1-loss", "--no-shrink").stdout
        self.assertRegex(said, "^valid, with loss")
        self.assertNotRegex(said, r"\d %\)")


class Exports(Case):
    @pytest.mark.ci
    def test_graphviz_and_perfetto_get_the_chain(self):
        said = self.call(0, "run", "kip-101", "--shrink", "--out", "out").stdout
        self.assertIn("records off its log", said)
        (report,) = (self.folder / "out").iterdir()
        chain = json.loads((report / "report.json").read_text())["explanation"]["chain"]

        self.call(0, "report", report, "--out", "chain.dot")
        drawn = subprocess.run(
            ["dot", "-Tplain", self.folder / "chain.dot"], capture_output=True, text=True
        )
        self.assertEqual((drawn.returncode, drawn.stderr), (0, ""))
        self.assertEqual(len(re.findall("^node step", drawn.stdout, re.M)), len(chain))

        events = json.loads(self.call(0, "report", report, "--format", "perfetto").stdout)[
            "traceEvents"
        ]
        told = [event["name"] for event in events if event.get("cat") == "chain"]
        self.assertEqual(told, [cause["text"] for cause in chain])
        flows = [event for event in events if "bind_id" in event]
        self.assertTrue(all(event.get("flow_in") or event.get("flow_out") for event in flows))
        self.assertEqual({event["ph"] for event in events}, set("MibeXC"))
        self.assertTrue(all(event.get("ts", 0) >= 0 for event in events))
