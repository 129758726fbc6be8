"""Tests that `faultline check` gives the right results for input that users of other checkers would
write, and that `convert` changes no verdict."""

import json
import re
import subprocess
import tempfile

import pytest

from support.program import ANY_STATUS, CORPUS, FAULTLINE, faultline

VALID, INVALID, REFUSED, UNKNOWN = 0, 1, 2, 6


def run(*words, text):
    return faultline(*words, "-", input=text, status=ANY_STATUS)


def expect(what, options, text, status, *said, never=None):
    ran = run("check", *options.split(), text=text)
    output = " ".join((ran.stdout + ran.stderr).split())
    assert ran.returncode == status, f"{what}: status {ran.returncode}, not {status}\n{output}"
    assert all(words in output for words in said), f"{what}: {said} is not in\n{output}"
    assert never is None or never not in output, f"{what}: {never!r} is in\n{output}"


def op(f, asked, returned=None, outcome="ok"):
    event = "{{:process 0 :type :{} :f :{} :value {}}}\n"
    return event.format("invoke", f, asked) + event.format(outcome, f, returned or asked)


def file(name):
    return (CORPUS / name).read_text()


zero, two_keys = (
    op("read", "nil", "0"),
    op("read", "[:x nil]", "[:x 1]") + op("read", "[:y nil]", "[:y 2]"),
)
stale = file("sessions-going-back.txt")
count = op("add", "1") + op("read", "nil", "1")


def test_initial_values():
    expect("a register that starts at 0", "--initial 0", zero, VALID, "starts with 0", "only reads")
    expect("one that starts empty", "", zero, INVALID, "--initial VALUE")
    expect("a negative start", "--initial -1", op("read", "nil", "-1"), VALID)
    expect("a word as the start", "--initial abc", op("read", "nil", '"abc"'), VALID)
    for given in ("x=1,y=2", '{"x":1,"y":2}', "{:x,1,:y,2}"):
        expect(f"--initial {given}", f"--initial {given}", two_keys, VALID)
    expect(
        "a start in a comment",
        "",
        "; A multi-register with x=1 and y=2\n" + two_keys,
        VALID,
        "x=1, y=2 (detected from the file)",
    )
    expect("the option overrules the file", "--initial 1", op("init", "0") + zero, INVALID)
    expect("a late :init", "", zero + op("init", "0"), REFUSED, "stdin:3:1:")
    expect("a start of no key", "--initial z=1", two_keys, REFUSED, "no such key")
    expect("a start that is cut off", "--initial {:x", zero, REFUSED, "expected one value")
    expect(
        "a start of a queue",
        "--initial 0",
        file("queue-order.edn"),
        REFUSED,
        "--initial applies to registers",
    )
    expect(
        "a transaction misses the start",
        "--initial 0",
        op("txn", "[[:r 1 nil]]"),
        INVALID,
        "garbage-read",
    )
    expect(
        "a transaction writes the start",
        "--initial 0",
        op("txn", "[[:w 1 0]]"),
        UNKNOWN,
        "initial value 0 is written",
    )
    expect(
        "a witness shows the start",
        "",
        file("rw-initial.edn"),
        INVALID,
        "read 50 from x",
        never="nil",
    )


def test_histories_that_read_little_or_nothing():
    expect("sessions that only read", "", file("sessions-no-writes-valid.txt"), VALID)
    expect("transactions that only read", "", op("txn", "[[:r 1 nil]]"), VALID)
    expect("a set that is only read", "", op("read", "nil", "#{}"), VALID, "model set")
    adds = op("add", "1") + op("add", "2")
    expect("a set that is never read", "", adds, UNKNOWN, "no read has looked at the set")
    expect("a set that is read too early", "", op("read", "nil", "#{}") + adds, UNKNOWN)
    expect("a set whose read has no result", "", adds + op("read", "nil", outcome="info"), UNKNOWN)
    expect(
        "a set that is asked for an element",
        "--model set",
        adds + op("contains", "1", "true"),
        VALID,
    )
    one_of_two = op("add", "[7 1]") + op("add", "[8 2]") + op("read", "[7 nil]", "[7 #{1}]")
    expect("one of two sets is never read", "--model set", one_of_two, UNKNOWN, "key 8")
    expect("the same as a model", "--model linearizable-set", one_of_two, UNKNOWN, "set 8")
    expect(
        "a lost record",
        "",
        file("log-lost-write.jsonl"),
        INVALID,
        "stdin: invalid: 1 of 3 acknowledged records is lost",
    )
    expect(
        "a stale read",
        "--consistency strong-session-read-uncommitted",
        stale,
        VALID,
        never="rules out strong-session-read-",
    )
    expect("no rewind unless it is promised", "", file("kafka-rewind.edn"), VALID)


def test_a_result_that_does_not_fit_its_invocation_is_refused():
    for options, text in (
        ("", op("txn", "[[:append 1 1]]", "[[:append 1 2]]")),
        ("", op("txn", "[[:w 1 1]]", "[[:w 1 1] [:r 1 1]]")),
        ("", op("txn", "[[:w 1 1]]", "[[:w 2 1]]", "fail")),
        ("--model multi-register", op("txn", "[[:read :x nil]]", "[[:read :y nil]]")),
        ("", op("read", "[:x nil]", "[:y nil]")),
        ("", op("cas", "[1 2]", "[1 3]")),
        ("", op("put", '"a"', '"b"')),
        ("", op("enqueue", "1", "2")),
        ("", op("write", "1").replace(":ok :f :write", ":ok :f :read")),
        ("", op("txn", "[[:send 1 1] [:poll]]", "[[:send 1 [0 1]]]")),
        ("", op("assign", "[1]", "[2]")),
    ):
        expect("another result: " + text.splitlines()[1], options, text, REFUSED, "stdin:2:")


def test_tolerated_anomalies():
    expect(
        "a tolerated cycle",
        "--tolerate G2-item,internal",
        file("list-G2-item.edn"),
        VALID,
        "G2-item 1 (allowed)",
    )
    expect("another anomaly is tolerated", "--tolerate internal", file("list-G2-item.edn"), INVALID)
    expect("a tolerated object", "--tolerate not-linearizable", zero, VALID, "(allowed)")
    expect("not an anomaly", "--tolerate internl", zero, REFUSED, "did you mean 'internal'")
    expect(
        "an anomaly of another kind",
        "--tolerate poll-skip",
        file("list-G0.edn"),
        REFUSED,
        "which has G1a",
    )
    fractured, options = (
        "w(1,1,7,7)\nw(2,1,7,7)\nr(1,0,8,8)\nr(2,1,8,8)\n",
        "--consistency causal --tolerate read-atomic-cycle",
    )
    expect("a tolerated axiom", options, fractured, VALID)
    expect("it does not hide a stronger one", options, fractured + stale, INVALID, "causal-cycle")


def test_histories_that_prove_nothing_and_names_in_witnesses():
    for text in (
        op("assign", "[1]") + op("send", "[[:send 1 1]]", outcome="fail"),
        op("txn", "[[:append 1 1]]", outcome="info"),
    ):
        expect("nothing succeeded", "", text, UNKNOWN, "proves nothing")
    expect(
        "a partition that was not polled",
        "",
        file("kafka-never-polled.edn"),
        UNKNOWN,
        "partition 5",
        never="unseen",
    )
    own_index = "".join(
        f"{{:index 0 :process {process} :type :invoke :f :write :value 1}}\n" for process in (0, 1)
    )
    expect("an index for each process", "", own_index, REFUSED, "count its own", never="sort")
    expect(
        "the name of the only object",
        "",
        op("read", "[:lamp nil]", "[:lamp 1]"),
        INVALID,
        "on lamp",
    )
    expect(
        "the names of registers",
        "--model multi-register",
        file("multi-register.edn"),
        INVALID,
        "read x -> 1",
        never="key 0",
    )


def test_counters_and_banks():
    expect("a counter", "", count, VALID, "checked as counter")
    expect("a counter is no set", "--model set", count, REFUSED, "--model counter")
    expect("a counter that is not read", "", op("add", "1") * 2, UNKNOWN, "checked as counter")
    expect(
        "a counter by steps",
        "",
        op("inc", "nil") * 2 + op("dec", "nil") + op("read", "nil", "2"),
        INVALID,
        "only 1 to 1",
    )
    expect(
        "a counter for each key",
        "",
        op("add", "[7 1]") + op("read", "[7 nil]", "[7 2]"),
        INVALID,
        "on key 7",
    )
    expect(
        "a counter that lags", "", file("g-counter-final-valid.edn"), VALID, "checked as g-counter"
    )
    expect(
        "it is out of Jepsen's bounds",
        "--model counter",
        file("g-counter-final-valid.edn"),
        INVALID,
    )
    expect(
        "a bank that is not read",
        "",
        op("transfer", "{:from 0 :to 1 :amount 2}"),
        UNKNOWN,
        "checked as bank",
    )
    expect(
        "a bank that is read once", "", op("read", "nil", "{0 5 1 5}"), UNKNOWN, "--initial TOTAL"
    )
    expect(
        "a bank with its total",
        "--initial 11",
        op("read", "nil", "{0 5 1 5}"),
        INVALID,
        "sum to 10, not to 11",
    )
    expect(
        "a bank with credit",
        "--initial 100 --tolerate negative-balance",
        file("bank-negative.edn"),
        VALID,
        "(allowed)",
    )


def test_queues_sets_and_ids():
    for name in ("total-queue-lost.edn", "total-queue-fetch.edn"):
        expect(
            name,
            "",
            file(name),
            INVALID,
            "stdin: invalid: 1 of 3 acknowledged records is lost",
            "checked as total-queue",
        )
    expect(
        "an empty queue as a failure",
        "",
        file("total-queue-empty.edn"),
        INVALID,
        "1 of 2 acknowledged",
        "checked as total-queue",
    )
    expect(
        "a tolerated loss",
        "--tolerate lost-message",
        file("total-queue-lost.edn"),
        VALID,
        "valid, with loss: 1 of 3",
    )
    expect(
        "an anomaly of sets",
        "--tolerate lost-element",
        file("total-queue-lost.edn"),
        REFUSED,
        "which has lost-message",
    )
    reordered = (
        op("enqueue", "1")
        + op("enqueue", "2")
        + op("dequeue", "nil", "2")
        + op("dequeue", "nil", "1")
    )
    expect("a queue out of order", "", reordered, INVALID, "model queue", "--model total-queue")
    for name in ("total-queue", "unordered-queue"):
        expect(f"{name} has no order", f"--model {name}", reordered, VALID)
    expect(
        "a batch goes in",
        "",
        op("enqueue", "[1 2]") + op("dequeue", "nil", "2") + op("dequeue", "nil", "1"),
        VALID,
        "batches",
    )
    expect(
        "a batch comes out",
        "",
        op("enqueue", "1") + op("enqueue", "2") + op("dequeue", "nil", "[2 1]"),
        VALID,
        "batches",
    )
    vectors = op("enqueue", "[0 1]") + op("enqueue", "[1 0]") + op("dequeue", "nil", "[0 1]")
    expect(
        "vectors as messages", "", vectors + op("drain", "nil", "[[1 0]]"), VALID, "acknowledged 2,"
    )
    expect(
        "a fetch that did not finish",
        "",
        op("publish", "1") + op("fetch", "nil", outcome="info"),
        UNKNOWN,
        "not drained",
    )
    two = op("enqueue", "1") + op("enqueue", "2")
    silent = op("dequeue", "nil", "1") + op("dequeue", "nil", outcome="fail")
    expect("an empty queue as a silent failure", "", two + silent, INVALID, "1 of 2 acknowledged")
    begun, ended = op("drain", "nil", ":exhausted").splitlines(keepends=True)
    expect(
        "the dequeues of a drain", "", two + begun + silent + ended, INVALID, "1 of 2 acknowledged"
    )
    expect("only enqueues", "", two, UNKNOWN, "not drained")
    expect(
        "empty too early",
        "--model total-queue",
        two + op("dequeue", "nil", "nil") + op("dequeue", "nil", "1"),
        UNKNOWN,
    )
    expect(
        "a fetch in mid-run",
        "",
        op("publish", "1") + op("publish", "2") + op("fetch", "nil", "[1]") + op("publish", "3"),
        UNKNOWN,
    )
    expect(
        "a message like a marker",
        "--model total-queue",
        op("enqueue", '"empty"') + op("dequeue", "nil", '"empty"'),
        VALID,
    )
    expect(
        "a vector that is lost",
        "",
        vectors + op("dequeue", "nil", "[0 1]") + op("drain", "nil", "[]"),
        INVALID,
        "[1 0]",
    )
    overlapping = (
        op("enqueue", "[1 2]")
        + op("enqueue", "[2 3]")
        + op("dequeue", "nil", "[1 2 2]")
        + op("dequeue", "nil", "[3]")
    )
    expect("batches that share a message", "--model total-queue", overlapping, VALID)
    expect(
        "maps in another order",
        "",
        op("add", "{:a #{1 2} :b [3]}") + op("read", "nil", "[{:b (3) :a #{2 1}}]"),
        VALID,
    )
    expect(
        "ids in another order",
        "",
        op("generate", "nil", "{:a 1 :b 2}") + op("generate", "nil", "{:b 2 :a 1}"),
        INVALID,
    )
    expect("one id", "", op("generate", "nil", "1"), UNKNOWN)
    late = (
        op("add", "1")
        + op("read", "nil", "[1]")
        + op("add", "2")
        + op("final-read", "nil", outcome="info")
    )
    expect("a final read that failed", "--model set-full", late, UNKNOWN)
    expect(
        "increments that return the count",
        "",
        op("inc", "nil", "1") + op("inc", "nil", "1"),
        REFUSED,
        "monotonic",
    )
    expect("a bank without accounts", "--model bank", op("read", "nil", "nil") * 2, UNKNOWN)
    huge = op("read", "nil", f"[{2**63 - 1} {2**63 - 1} 2]")
    expect("a sum that wraps around", "--model bank --initial 0", huge, INVALID, "wrong-total")
    for options in ("", "--model set", "--model set-full", "--model g-set"):
        expect(f"a stale read of a set {options}", options, file("set-final-lost-valid.edn"), VALID)
    expect(
        "its latency",
        "",
        file("set-final-lost-valid.edn"),
        VALID,
        "stale-element 1 (allowed)",
        "p100 1 ms",
    )
    expect(
        "it is not linearizable",
        "--model linearizable-set",
        file("set-final-lost-valid.edn"),
        INVALID,
        "not-linearizable",
    )
    expect(
        "a set with removals",
        "--model set",
        file("set-vanished-valid.edn"),
        VALID,
        "model set, linearizable",
    )
    expect(
        "a broadcast",
        "",
        file("broadcast-lost.edn"),
        INVALID,
        "1 of 2 acknowledged",
        "checked as broadcast",
    )
    expect("ids", "", file("unique-ids.edn"), INVALID, 'both got the id ["n1" 1]')


def test_workloads_without_a_checker_are_refused():
    for options in ("", "--model register", "--model set"):
        expect(f"an echo {options}", options, op("echo", '"a"'), REFUSED, "echo")
    expect(
        "a workload without a checker",
        "--model long-fork",
        count,
        REFUSED,
        "long-fork: there is no checker",
    )
    collected = op("write", "1") + op("write", "2") + op("read", "nil", "[1 2]")
    expect("writes that are collected", "", collected, REFUSED, "causal-reverse")
    expect(
        "the same for each key",
        "",
        op("write", "[7 1]") + op("read", "[7 nil]", "[7 #{1}]"),
        REFUSED,
        "causal-reverse",
    )
    expect(
        "a register of vectors",
        "",
        op("write", "[1 2 3]") + op("read", "nil", "[1 2 3]"),
        VALID,
        "model register",
    )


def test_a_drain_at_the_end_of_a_long_file():
    with tempfile.NamedTemporaryFile("w") as long:
        long.write(
            "".join(op("enqueue", str(i)) + op("dequeue", "nil", str(i)) for i in range(20000))
            + op("drain", "nil", "[]")
        )
        long.flush()
        result = json.loads(
            subprocess.run(
                [FAULTLINE, "check", "--json", long.name], capture_output=True, text=True
            ).stdout
        )
        assert (result["checker"], result["verdict"], result["counts"]["delivered"]) == (
            "total-queue",
            "valid",
            20000,
        ), result


def options_of(entry):
    kind = entry["check"]
    options = (
        [f"--{kind}"] if re.match("log|elle-", kind) else ["--model", kind.removeprefix("model:")]
    )
    options += [f"--{name}={entry[name]}" for name in ("consistency", "initial") if name in entry]
    return options + [
        f"--{name}={word}" for name in ("tolerate", "guarantee") for word in entry.get(name, [])
    ]


@pytest.mark.parametrize("stride", [23, pytest.param(1, marks=pytest.mark.nightly(every=7))])
def test_a_conversion_changes_no_verdict(stride):
    converted = 0
    for entry in json.loads(file("manifest.json"))["histories"][::stride]:
        timed = any(re.search(r"=\d+m?s|\.ms=", promise) for promise in entry.get("guarantee", []))
        for form in ("jsonl", "json", "edn", "jepsen-log", "porcupine", "sessions"):
            written = run(
                "convert", "--to", form, "--about", entry["check"], text=file(entry["file"])
            )
            if written.returncode == REFUSED:
                continue
            ran = run("check", "--json", *options_of(entry), text=written.stdout)
            wanted = "bad input" if timed and form == "jepsen-log" else entry["verdict"]
            assert json.loads(ran.stdout)["verdict"] == wanted, (
                f"{entry['file']} as {form}:\n{written.stdout}{ran.stdout}"
            )
            converted += 1
    assert converted > 800 // stride, converted
