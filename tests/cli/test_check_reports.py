"""Tests what `faultline check` tells the reader of a failure: the cause, the counts, the replay
command, and a history's own texts."""

import html
import json
import re
import shlex
import shutil
from xml.etree import ElementTree

import pytest

from support.program import CORPUS, faultline


def write_history(path, *operations):
    """Each operation is (f, argument, result, further fields), and ends before the next begins."""
    with path.open("w") as file:
        for process, (f, argument, result, fields) in enumerate(operations):
            for kind, value in ("invoke", argument), ("ok", result):
                event = {"process": process, "type": kind, "f": f, "value": value}
                print(json.dumps(event | fields), file=file)
    return path


def page_of(folder):
    return html.unescape((folder / "report.html").read_text())


@pytest.mark.parametrize(
    "model, changes, read, cause",
    [
        ("register", [("write", 1), ("write", 2)], 1, "1, which op 1 had overwritten"),
        ("register", [("write", 1), ("cas", [1, 2])], 1, "1, which op 1 had overwritten"),
        ("register", [("write", 1)], None, "nil, which op 0 had overwritten"),
        ("kv", [("put", "a"), ("put", "b")], "a", '"a", which op 1 had overwritten'),
        ("kv", [("put", "a"), ("append", "b")], "a", '"a", which op 1 had appended to'),
        (
            "multi-register",
            [("txn", [["write", "x", 1]]), ("txn", [["write", "x", 2]])],
            [["read", "x", 1]],
            "1 for x, which op 1 had overwritten",
        ),
    ],
)
def test_a_stale_read_names_the_operation_that_replaced_its_value(
    model, changes, read, cause, folder
):
    asked = ("txn", [["read", "x", None]]) if model == "multi-register" else ("read", None)
    writes = [(f, value, value, {}) for f, value in changes]
    words = ["check", "--model", model, write_history(folder / "h", *writes, (*asked, read, {}))]
    said = faultline(*words, "--out", folder, status=1).stdout
    result = json.loads(faultline(*words, "--json", status=1).stdout)

    for text in " ".join(said.split()), result["findings"][0]["text"], page_of(folder):
        assert "it returned " + cause in text
    assert result["linearizability"]["overwritten"]["by"] == len(changes) - 1


def test_the_reads_of_transactions_that_also_write_are_counted(folder):
    said = faultline("check", CORPUS / "list-G1c.edn", status=1).stdout
    assert "2 reads returned a result" in said
    both = [["write", "x", 1], ["read", "x", 1]]
    history = write_history(folder / "h", ("txn", both, both, {}))
    faultline("check", "--model", "multi-register", "--require", "reads=1", history, status=0)


def replay_words(folder):
    return shlex.split(re.search(r">([^<>]*faultline[^<> ]* check [^<]*)<", page_of(folder))[1])


def test_the_replay_command_needs_only_its_own_history(folder):
    skew, cycle = CORPUS / "list-write-skew-snapshot.edn", CORPUS / "list-G1c.edn"
    faultline("check", skew, cycle, "--consistency", "serializable", "--out", "out", status=1)
    words = replay_words(folder / "out" / skew.name)
    assert words == ["faultline", "check", "--consistency", "serializable", skew.name]
    shutil.copy(skew, folder)
    assert "G2-item" in faultline(*words[1:], status=1).stdout


def test_the_replay_command_has_the_options_of_a_manifest(folder):
    shutil.copy(CORPUS / "queue-order.edn", folder / "-a b.edn")
    entry = {"file": "-a b.edn", "check": "queue", "verdict": "invalid"}
    manifest = {
        "format": "faultline-corpus",
        "version": 1,
        "histories": [entry | {"anomalies": ["not-linearizable"]}],
    }
    (folder / "manifest.json").write_text(json.dumps(manifest))
    faultline("check", folder / "manifest.json", "--out", "out", status=0)
    words = replay_words(folder / "out")
    assert words == ["faultline", "check", "--model", "queue", "./-a b.edn"]
    faultline(*words[1:], status=1)


def test_the_replay_command_tells_merged_files_apart(folder):
    for process, name in enumerate(["n1", "n2"]):
        (folder / name).mkdir()
        read = {"process": process, "f": "read", "value": 1, "time": process}
        lines = [json.dumps(read | {"type": kind}) for kind in ("invoke", "ok")]
        (folder / name / "h.json").write_text("\n".join(lines))
    files = [folder / "n1/h.json", folder / "n2/h.json"]
    faultline("check", "--merge", "--model", "register", *files, "--out", "out", status=1)
    assert replay_words(folder / "out")[-2:] == ["n1/h.json", "n2/h.json"]


ODD = 'a\0"\\\x1b[2J\nforged\u202e\x9b<b>&lt;</script>{}\\N'
KEY = {"key": ODD}
ODD_HISTORIES = {
    "--model=kv": [
        ("put", ODD, ODD, KEY),
        ("put", "é" * 41 + "x", None, KEY),
        ("get", None, ODD, KEY),
    ],
    "--model=total-queue": [("enqueue", ODD, ODD, KEY), ("drain", None, [], KEY)],
    "--elle-list-append": [
        ("txn", [["r", ODD, None]], [["r", ODD, [1]]], {}),
        ("txn", [["append", ODD, 1]], [["append", ODD, 1]], {}),
    ],
    "--log": [("send", [["send", ODD, n]], [["send", ODD, [0, n]]], {}) for n in (1, 2)],
    "--model=register": [(ODD, 1, 1, {})],
}


@pytest.mark.parametrize("option", ODD_HISTORIES)
def test_the_texts_of_a_history_stay_text(option, folder):
    words = ["check", option, write_history(folder / "h", *ODD_HISTORIES[option])]
    status = 2 if option == "--model=register" else 1
    said = faultline(*words, "--dot=g.dot", "--junit=j.xml", "--out=.", status=status).text
    assert r"\x0aforged\xe2\x80\xae\xc2\x9b<b>" in said
    assert not re.search("[\0\x1b\u202e\x9b\ufffd]|^ *forged", said, re.MULTILINE)
    assert "forged" in faultline(*words, "--json", status=status).stdout
    assert "forged" in "".join(ElementTree.parse("j.xml").getroot().itertext())
    if status == 1:
        assert "<b>&lt;" not in (folder / "report.html").read_text()
    if status == 1 and option != "--model=total-queue":
        graph = (folder / "g.dot").read_text()
        assert graph.endswith("}\n") and "\0" not in graph
        assert "&amp;lt;" in graph and "&lt;" not in graph


@pytest.mark.parametrize("porcupine", [False, True])
def test_the_kind_of_a_history_in_one_long_line_is_detected(porcupine, folder):
    events = [{"process": 0, "type": kind, "f": "read"} for kind in ("invoke", "ok")]
    if porcupine:
        events = [{"ClientId": 0, "Input": {"op": "read"}, "Call": 0, "Output": None, "Return": 1}]
    padded = [event | {"Metadata": "x" * 5000} for event in events]
    (folder / "h").write_text(json.dumps(padded * 1000))
    assert "model register" in faultline("check", "h", status=0).stdout
