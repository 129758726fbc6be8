"""Tests what `faultline check` tells the reader of a failure: the cause, the counts, the replay
command, and a history's own texts."""

import html
import json
import random
import re
import shlex
import shutil
import tempfile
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


def test_a_count_of_one_has_a_singular_noun(folder):
    history = write_history(folder / "h", ("write", 1, 1, {}), ("read", None, 2, {}))
    said = faultline("check", history, status=1).stdout
    assert "1 write; 1 read returned" in said and "1 that writes, 1 that only reads" in said
    sent = ("send", [["send", "t", 1]], [["send", "t", [0, 1]]], {})
    polled = ("poll", [["poll"]], [["poll", {"t": [[0, 1]]}]], {})
    said = faultline("check", write_history(folder / "log", sent, polled), status=0).stdout
    assert "1 record in 1 poll\n" in said and not re.search(r"\b1 (record|send|poll)s", said)


def data_of(folder, name):
    page = (folder / "report.html").read_text()
    return json.loads(re.search(f'id="{name}-data">(.*?)</script>', page, re.DOTALL)[1])


def test_only_the_impossible_operation_is_blamed_also_if_another_ends_later(folder):
    events = [
        ("slow", "invoke", "write", 2),
        ("fast", "invoke", "write", 1),
        ("fast", "ok", "write", 1),
        *(
            ("reader", kind, "read", value if kind == "ok" else None)
            for value in (2, 1)
            for kind in ("invoke", "ok")
        ),
        ("slow", "ok", "write", 2),
    ]
    lines = [json.dumps(dict(zip(("process", "type", "f", "value"), it))) for it in events]
    (folder / "h").write_text("\n".join(lines))
    faultline("check", "h", "--out", "out", status=1)

    operations = data_of(folder / "out", "diagram")["operations"]["items"]
    assert [it["text"] for it in operations if it["offending"]] == ["op 3: read 1: ok"]
    assert {it["lane"] for it in operations if it.get("supporting")} == {"slow", "fast", "reader"}
    chain = data_of(folder / "out", "summary")["explanation"]["chain"]
    assert chain[0]["text"].startswith("slow begins op 0")
    assert (chain[-1]["kind"], chain[-1]["text"]) == ("violation", "reader, op 3: read 1: ok")


def test_a_step_shows_the_records_of_the_partition_that_the_finding_is_about(folder):
    logs = {f"t-{p}": [[offset, 10 * p + offset] for offset in range(4)] for p in range(5)}
    sends = [
        ("send", [["send", name, record[1]]], [["send", name, record]], {})
        for name, records in logs.items()
        for record in records
    ]
    del logs["t-3"][1]
    history = write_history(folder / "h", *sends, ("poll", [["poll"]], [["poll", logs]], {}))
    faultline("check", history, "--out", "out", status=1)
    last = data_of(folder / "out", "summary")["explanation"]["chain"][-1]["text"]
    assert "poll t-3 at offsets 0, 2–3, and 16 records elsewhere" in last


def replay_words(folder):
    return shlex.split(re.search(r'id="command"[^>]*>([^<]*)<', page_of(folder))[1])


def findings_in_the_mail(folder):
    """Runs the command of the report in `folder` where there is no other file."""
    with tempfile.TemporaryDirectory() as mail:
        shutil.copy(folder / "report.html", mail)
        return faultline(*replay_words(folder)[1:], "--json", cwd=mail, status=1).json["findings"]


def test_the_replay_command_needs_only_the_report(folder):
    skew, cycle = CORPUS / "list-write-skew-snapshot.edn", CORPUS / "list-G1c.edn"
    faultline("check", skew, cycle, "--consistency", "serializable", "--out", "out", status=1)
    out = folder / "out" / skew.name
    assert replay_words(out)[2:] == ["report.html", "--consistency", "serializable"]
    assert findings_in_the_mail(out) == data_of(out, "summary")["findings"]
    assert f"faultline check {skew.name}/report.html" in (folder / "out/index.html").read_text()

    faultline("report", out, "--out", "renamed.html")
    assert ">faultline check renamed.html --consistency" in (folder / "renamed.html").read_text()
    assert "`faultline check`" in faultline("run", "renamed.html", status=2).stderr
    refused = faultline("check", out / "report.html", "--out", out, status=2).stderr
    assert "choose another folder" in refused and (out / "report.html").exists()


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
    assert replay_words(folder / "out") == ["faultline", "check", "report.html", "--model", "queue"]
    assert findings_in_the_mail(folder / "out")


def write_merged_reads(folder, padding):
    """Two files of one name, in which the first read returns what nobody has written."""
    noise = random.Random(1)
    for process, name in enumerate(["-n1", "n2"]):
        (folder / name).mkdir()
        with (folder / name / "h.json").open("w") as file:
            for time in range(40):
                event = {"process": process, "type": ("invoke", "ok")[time % 2], "f": "read"}
                event |= {"time": time, "value": 1 if time == 1 else None}
                print(json.dumps(event | {"note": noise.randbytes(padding).hex()}), file=file)
    return "--merge", "--model", "register", folder / "-n1/h.json", folder / "n2/h.json"


def test_a_report_holds_merged_files_of_megabytes(folder):
    faultline("check", *write_merged_reads(folder, 28_000), "--out", "out", status=1)
    assert 3_000_000 < (folder / "out/report.html").stat().st_size < 5_000_000
    assert findings_in_the_mail(folder / "out") == data_of(folder / "out", "summary")["findings"]


def test_a_report_without_room_for_its_history_names_the_files(folder):
    faultline("check", *write_merged_reads(folder, 50_000), "--out", "out", status=1)
    assert (folder / "out/report.html").stat().st_size < 5_000_000
    words = replay_words(folder / "out")
    assert words[2:5] == ["./-n1/h.json", "n2/h.json", "--merge"]
    faultline(*words[1:], status=1)
    assert "needs the file n2/h.json" in page_of(folder / "out")
    assert "too large" in " ".join(data_of(folder / "out", "diagram")["omitted"])
    assert "does not contain" in faultline("check", "out/report.html", status=2).stderr


def test_a_report_holds_a_history_from_a_pipe(folder):
    history = (CORPUS / "queue-order.edn").read_text()
    faultline("check", "-", "--model", "queue", "--out", "out", input=history, status=1)
    assert findings_in_the_mail(folder / "out") == data_of(folder / "out", "summary")["findings"]


@pytest.mark.parametrize(
    "data",
    [
        "",
        "[]",
        "[1]",
        "[" * 100_000,
        '[{"name": 1, "zstd": ""}]',
        *(json.dumps([{"name": "h", "zstd": text}]) for text in ("?", "AAAA", "KLUv/QBY")),
    ],
    ids=range(8),
)
def test_a_damaged_history_in_a_report_is_bad_input(data, folder):
    faultline("check", CORPUS / "queue-order.edn", "--out", "out", status=1)
    page = (folder / "out/report.html").read_text()
    (folder / "bad.html").write_text(re.sub('(?<=id="history-data">)[^<]*', data, page))
    said = faultline("check", "bad.html", status=2).stderr
    assert "bad.html: the history in this report is damaged" in said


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
