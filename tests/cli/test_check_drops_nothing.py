"""`faultline check` checks every operation and every option, or says which one it cannot take."""

import json
import pathlib

import pytest

from support.program import CORPUS, faultline

pytestmark = pytest.mark.usefixtures("folder")


def operation(f, value=None, result=None):
    return f, value, value if result is None else result


# For each checker: what process 0 does, and an operation of another process that breaks a rule.
BROKEN = {
    "--model=register": (
        [operation("write", 1), operation("write", 2)],
        operation("read", None, 1),
    ),
    "--model=kv": (
        [operation("put", "a"), operation("get", None, "a")],
        operation("get", None, "b"),
    ),
    "--model=mutex": ([operation("acquire")], operation("acquire")),
    "--model=total-queue": (
        [operation("enqueue", 1), operation("dequeue", None, 1)],
        operation("dequeue", None, 7),
    ),
    "--model=unique-ids": ([operation("generate", None, 1)], operation("generate", None, 1)),
    "--elle-list-append": (
        [operation("txn", [["append", 1, 1]])],
        operation("txn", [["r", 1, None]], [["r", 1, [7]]]),
    ),
    "--log": (
        [operation("send", [["send", 1, 1]], [["send", 1, [0, 1]]])],
        operation("send", [["send", 1, 2]], [["send", 1, [0, 2]]]),
    ),
}


def edn(value):
    if isinstance(value, list):
        return "[" + " ".join(map(edn, value)) + "]"
    return "nil" if value is None else json.dumps(value)


def line_of(notation, process, kind, f, value):
    """`process` is the text of the id, or empty."""
    if notation == "json":
        who = f'"process":{process},' if process else ""
        return f'{{{who}"type":"{kind}","f":"{f}","value":{json.dumps(value)}}}\n'
    if notation == "edn":
        who = f":process {process} " if process else ""
        return f"{{{who}:type :{kind} :f :{f} :value {edn(value)}}}\n"
    return f"{process}\t:{kind}\t:{f}\t{edn(value)}\n"


def lines_of(notation, process, operations):
    return "".join(
        line_of(notation, process, "invoke", f, value) + line_of(notation, process, "ok", f, result)
        for f, value, result in operations
    )


def check(text, *options, status):
    pathlib.Path("h").write_text(text)
    return faultline("check", "h", *options, status=status)


def broken_by(notation, process, checker="--model=register"):
    before, last = BROKEN[checker]
    return lines_of(notation, "0", before) + lines_of(notation, process, [last])


@pytest.mark.parametrize("checker", BROKEN)
def test_an_operation_is_checked_whatever_the_id_of_its_process(checker):
    for notation, ids in {
        "json": ['"1"', '"alice"', "-1", ""],
        "edn": ['"1"', ":alice", "alice", "-1", ""],
        "jepsen-log": [":alice", "-1"],
    }.items():
        for process in ids:
            check(broken_by(notation, process, checker), checker, status=1)


@pytest.mark.parametrize(
    "notation, process, line",
    [
        ("json", "1.5", 5),
        ("json", "true", 5),
        ("json", "[1]", 5),
        ("json", '"nemesis"', 6),
        ("edn", ":nemesis", 6),
        ("jepsen-log", ":nemesis", 6),
        ("jepsen-log", '"1"', 5),
        ("jepsen-log", "1.0", 5),
        ("jepsen-log", "worker-1", 5),
        ("jepsen-log", "", 5),
    ],
)
def test_a_process_that_cannot_be_taken_is_refused_at_its_line(notation, process, line):
    assert check(broken_by(notation, process), status=2).stderr.startswith(f"h:{line}:")


def test_the_report_says_which_number_a_name_has():
    text = broken_by("json", '"alice"')
    assert "1000000 is alice" in check(text, status=1).stdout
    assert check(text, "--json", status=1).json["processes"] == [[1000000, "alice"]]
    clash = text + lines_of("json", "1000000", [operation("write", 3)])
    assert "below 1000000" in check(clash, status=2).stderr


def test_merged_files_keep_their_named_clients_apart():
    def write(name, process, start, *operations):
        events = map(json.loads, lines_of("json", process, operations).splitlines())
        timed = (json.dumps(event | {"time": start + i}) for i, event in enumerate(events))
        pathlib.Path(name).write_text("\n".join(timed))

    write("a", '"alice"', 0, operation("write", 1), operation("write", 2))
    write("b", '"bob"', 10, operation("read", None, 1))
    assert "1000001 is bob" in faultline("check", "--merge", "a", "b", status=1).stdout


VALID = lines_of("json", "0", [operation("write", 1), operation("read", None, 1)])


def test_what_injects_faults_is_still_no_client():
    faults = line_of("json", '"nemesis"', "invoke", "add", "n1")
    faults += line_of("json", '"nemesis"', "info", "add", "n1")
    faults += lines_of("json", '"chaos"', [operation("kill")])
    faults += line_of("json", '"chaos"', "info", "fill-disk", None)
    assert check(faults + VALID, "--json", status=0).json["tested"]["faults"] == 3


PORCUPINE = '{"ClientId":0,"Input":{"op":"put","value":"a"},"Call":1,"Output":{},"Return":2}\n'
SEND = lines_of("edn", "0", BROKEN["--log"][0])


@pytest.mark.parametrize(
    "text, line, message",
    [
        (VALID + lines_of("json", '"alice"', [operation("raed", None, 7)]), 5, "not an operation"),
        (VALID.replace('"value":1}', '"value":7,"value":1}', 1), 1, "twice"),
        ('{"format":"faultline-history","version":1,"intial":3}\n' + VALID, 1, '"initial"?'),
        (broken_by("jepsen-log", "1").replace(":ok\t:read", ":okay\t:read"), 6, "is no event"),
        (
            PORCUPINE + '{"Input":{"op":"get"},"Call":3,"Output":{"value":"b"},"Retrun":4}',
            2,
            "Retrun",
        ),
        (
            PORCUPINE + '{"Input":{"op":"get"},"Call":3,"Output":{"result":"b"},"Return":4}',
            2,
            "result is not known",
        ),
        (
            SEND + "{:process 1 :type :invoke :f :poll :value [[:poll]]}\n"
            "{:process 1 :type :ok :f :poll :value [[:poll {1 7}]]}",
            4,
            "[[offset value] ...]",
        ),
        ('{"process":0,"type":"invoke","f":"acquire","owner":"alice"}', 1, '"owner"'),
        (lines_of("json", "0", [operation("txn", [["w", 1, 1], ["r", 1, 1, 7]])]), 1, "micro"),
    ],
    ids=range(9),
)
def test_a_part_that_would_be_dropped_is_refused_at_its_line(text, line, message):
    said = check(text, status=2).stderr
    assert said.startswith(f"h:{line}:") and message in said


@pytest.mark.parametrize("comment", ["# run 7", "#run", "// run 7", "; run 7", "/* run\n7 */"])
def test_a_comment_may_come_first_in_every_format(comment):
    header = '{"format":"faultline-history","version":1,"model":"register"}\n'
    stale = '{"Input":{"op":"get"},"Call":3,"Output":{"value":"b"},"Return":4}'
    histories = [broken_by(notation, "1") for notation in ("json", "edn", "jepsen-log")]
    for text in *histories, header + histories[0], PORCUPINE + stale, "w(1,1,0,0)\nr(1,7,1,1)\n":
        check(f"{comment}\n\n{text}", status=1)
    line = comment.count("\n") + 6
    assert check(f"{comment}\n{broken_by('json', '1.5')}", status=2).stderr.startswith(f"h:{line}:")


@pytest.mark.parametrize(
    "only",
    [
        operation("txn", [["append", 1, 1]]),
        operation("txn", [["w", 1, 1], ["r", 1]]),
        operation("poll", [["poll"]]),
    ],
    ids=str,
)
def test_a_history_in_which_nothing_could_be_wrong_is_not_valid(only):
    assert "proves nothing" in check(lines_of("json", "0", [only]), status=6).stdout


@pytest.mark.parametrize(
    "only", [operation("write", 1), operation("put", "a"), operation("push", 1)], ids=str
)
def test_writes_alone_are_linearizable_unless_a_read_is_required(only):
    history = lines_of("json", "0", [only])
    assert "0 reads returned a result" in check(history, status=0).stdout
    check(history, "--require=reads=1", status=1)


def test_an_empty_put_with_an_unknown_outcome_need_not_happen():
    put = [line_of("json", "1", kind, "put", "") for kind in ("invoke", "info")]
    history = "".join([*put, lines_of("json", "0", [operation("get", None, "x")] * 2)])
    check(history, "--model=kv", "--initial=x", status=0)


def test_the_saved_history_of_a_run_needs_a_read():
    header = {"format": "faultline-history", "version": 1, "guarantees": {}}
    header["objects"] = [{"model": "register"}]
    events = [json.loads(line) | {"time": 1, "object": 0} for line in VALID.splitlines()]
    check("\n".join(map(json.dumps, [header, *events])), status=0)
    check("\n".join(map(json.dumps, [header, *events[:2]])), status=6)


def test_an_option_or_a_folder_without_an_effect_is_refused():
    for option in "--consistency=serializable", "--require=every-partition-polled":
        assert option.partition("=")[0] in check(VALID, option, status=2).stderr
    check(SEND, "--tolerate=share-lost", status=2)
    faultline("check", CORPUS / "manifest.json", "--tolerate=duplicate", status=2)
    pathlib.Path("empty").mkdir()
    assert "empty: no history" in check(VALID, "empty", status=2).stderr

    pathlib.Path("s.toml").write_text(
        'duration = "1s"\ntopic = [{ name = "t" }]\nproducer = [{ name = "w" }]'
    )
    faultline("run", "s.toml", "--history=saved", "--jobs=1")
    faultline("check", "saved", "--tolerate=lost-write")
    for name in "share-lost", "lost-message", "two-votes-in-term", "property-violated":
        assert name in faultline("check", "saved", f"--tolerate={name}", status=2).stderr
