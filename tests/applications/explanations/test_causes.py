"""Tests that each mistake gets its own cause, and a line of the code that has run."""

import pytest

from applications.case import IN_AND_OUT, PYTHON, InProject

pytestmark = pytest.mark.ci
COMMITS_FIRST = """
    import confluent_kafka as kafka
    brokers = {"bootstrap.servers": "kafka"}
    reader = kafka.Consumer(brokers | {"group.id": "copy", "auto.offset.reset": "earliest"})
    writer = kafka.Producer(brokers | {"linger.ms": 0})
    reader.subscribe(["in"])
    while True:
        for order in reader.consume(1, 1):
            reader.commit(order, asynchronous=False)
            writer.produce("out", order.value())
            writer.flush()
    """
STREAM_WORKER = """
    import redis
    store = redis.Redis(socket_timeout=None, retry=None)
    last = store.get("last") or "0"
    while True:
        [(_, [(last, order)])] = store.xread({"orders": last}, 1, 0)
        REMOVAL
        store.xadd("paid", order)
    """
SERVER = """
    require("http").createServer((request, response) => request.on("data", async (body) => {
      response.end();
      await fetch("http://bank/", { method: "POST", body });
    })).listen(81);
    // This line does nothing.
    """
SHIFTING_LOADER = """
    const { prototype } = require("module"), compile = prototype._compile;
    const map = { version: 3, sources: ["app.js"], mappings: ";;AAAA;AACA;AACA;AACA" };
    const link = "//# sourceMappingURL=data:application/json;base64," + btoa(JSON.stringify(map));
    prototype._compile = function (code, file) {
      return compile.call(this, `;\\n;\\n${code}${process.argv[2] ? link : ""}`, file);
    };
    """


class Causes(InProject):
    def killed(self, *arguments):
        options = "--jobs", 1, "--faults", "kill", "--runs", 4, "--settle", "1m"
        return self.app(1, *options, *arguments)

    def frames_of(self, *arguments):
        return self.killed(*arguments)["failure"].get("stack", {}).get("frames", [])

    def test_two_mistakes_have_a_count_a_line_and_a_fix_each(self):
        self.write("app.py", COMMITS_FIRST.replace("earliest", "latest"))
        result = self.killed(*IN_AND_OUT, "--", PYTHON, "app.py")
        skipped, committed = result["failure"]["causes"]
        self.assertEqual(skipped["mistake"], "reset-to-latest")
        self.assertIn("app.py:3", skipped["setting"]["frames"][0])
        self.assertIn("reader.commit", committed["stack"]["frames"][0])
        lost = result["faults"]["kill"]["records_lost"]
        self.assertEqual((skipped["records"], committed["records"]), (lost - 1, 1))

        report = (self.folder / result["failure"]["report"]).read_text()
        for text in (result["text"], report):
            self.assertRegex(text, "(?s)Cause 1 of 2.*Begin at.*Cause 2 of 2.*app.py:8.*Wait for")

    def test_a_thread_that_is_back_at_its_commit_in_the_replay_gets_that_line(self):
        busy = COMMITS_FIRST.replace("=False)", "=False), time.sleep(0.1)")
        self.write("app.py", busy.replace("import", "import time,"))
        self.assertIn("reader.commit", self.frames_of(*IN_AND_OUT, "--", PYTHON, "app.py")[0])

    @pytest.mark.nightly(every=3)
    def test_a_replay_that_takes_another_course_gets_the_same_line(self):
        # Only the replays for a stack trace have that module.
        offset = 'order.offset() + 1 + ("faulthandler" in sys.modules)'
        commit = f'commit(offsets=[kafka.TopicPartition("in", order.partition(), {offset})]'
        source = COMMITS_FIRST.replace("commit(order", commit)
        self.write("app.py", source.replace("import", "import sys,"))
        self.assertIn("reader.commit", self.frames_of(*IN_AND_OUT, "--", PYTHON, "app.py")[0])

    @pytest.mark.nightly(every=3)
    def test_other_files_paths_and_variables_change_no_explanation(self):
        seen = set()
        for number in range(6):
            folder = "deeper/" * number
            self.write(f"{folder}app.py", COMMITS_FIRST)
            for other in range(3 * number):
                self.write(f"{folder}unused{other}.py", "")
            variable = "--env", f"UNUSED{number}={'z' * 40 * (number + 1)}"
            result = self.killed(*IN_AND_OUT, *variable, "--", PYTHON, f"{folder}app.py")
            for one in result["failure"]["causes"]:
                seen.add((one["mistake"], one["stack"]["frames"][0].removeprefix(folder)[:8]))
        self.assertEqual(seen, {("no-flush", "app.py:8")})

    @pytest.mark.nightly(every=3)
    def test_any_request_that_gives_up_an_entry_is_its_ack(self):
        streams = "--with", "redis", "--reads", "redis:orders", "--writes", "redis:paid"
        for removal in (
            'store.xdel("orders", last)',
            'store.set("last", last)',
            """store.eval("return redis.call('XDEL', KEYS[1], ARGV[1])", 1, "orders", last)""",
        ):
            self.write("app.py", STREAM_WORKER.replace("REMOVAL", removal))
            failure = self.killed(*streams, "--records", 24, "--", PYTHON, "app.py")["failure"]
            self.assertEqual(failure["mistake"], "redis-early-ack", failure)
            self.assertIn(removal, failure["stack"]["frames"][0])

    @pytest.mark.nightly(every=3)
    def test_python_code_that_a_loader_has_changed_is_not_quoted(self):
        self.write("app.py", COMMITS_FIRST)
        loader = "exec(compile('\\n' + open('app.py').read(), 'app.py', 'exec'))"
        self.assertEqual(self.frames_of(*IN_AND_OUT, "--", PYTHON, "-c", loader), [])

    @pytest.mark.nightly(every=3)
    @pytest.mark.needs("node")
    def test_javascript_that_a_loader_has_changed_needs_its_source_map(self):
        self.write("app.js", SERVER)
        self.write("shift.js", SHIFTING_LOADER)
        options = "--with", "http://bank:80", "--writes", "bank:POST /", "--records", 12
        options += "--reads", "http://localhost:81/", "--", "node", "-r", "./shift.js", "app.js"
        self.assertEqual(self.frames_of(*options), [])
        self.assertRegex(self.frames_of(*options, "with-map")[0], "^app.js:3 .*fetch")
