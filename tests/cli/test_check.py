"""Tests what `faultline check` promises to scripts: exit status, JSON, pictures, requirements,
limits, and errors with a fix."""

import json
import subprocess

from support.program import ANY_STATUS, CORPUS, FAULTLINE, faultline


def check(*words, text=None):
    return faultline("check", *words, input=text, status=ANY_STATUS)


def expect(what, ran, status, *said):
    assert ran.returncode == status, f"{what}\n{ran.text}"
    for words in said:
        assert words in ran.text, what


def convert(*words, text=None):
    return faultline("convert", *words, input=text, status=ANY_STATUS)


valid, invalid = CORPUS / "register-cas-valid.edn", CORPUS / "register-cas.edn"


def test_the_exit_status_is_the_verdict():
    expect(
        "valid",
        check(valid),
        0,
        "model register, linearizable",
        "detected from the file: operations cas, write",
    )
    expect("invalid", check(invalid), 1, "not-linearizable 1")
    expect(
        "one of two",
        check(valid, invalid),
        1,
        "2 histories: 1 valid, 1 invalid, 0 unknown, 0 bad input",
    )
    expect("stdin", check("-", text=valid.read_text()), 0, "stdin: valid")
    expect(
        "a level that allows it",
        check("--consistency", "snapshot-isolation", CORPUS / "list-write-skew-snapshot.edn"),
        0,
    )
    expect(
        "a level that does not",
        check("--consistency", "serializable", CORPUS / "list-write-skew-snapshot.edn"),
        1,
        "G2-item",
    )
    expect(
        "a requirement that is not met",
        check("--require", "acknowledged=9", valid),
        1,
        "3 records were acknowledged, 9 are required",
    )
    expect("one that is met", check("--require", "acknowledged=3", valid), 0)


def test_promises_about_a_log_are_checked():
    young, unkept = CORPUS / "log-deleted-young.jsonl", "retention=t-0,log-start=1,retention.ms=3"
    expect("a log that promises nothing of it", check("--log", young), 1, "lost-write 1")
    expect(
        "a promise that is not kept",
        check("--guarantee", unkept, young),
        1,
        "promised      " + unkept,
        "deleted-early 1",
    )
    expect(
        "one that is kept",
        check(
            "--guarantee",
            "key-order",
            "--guarantee",
            "retention=t-0,log-start=1,retention.ms=2",
            young,
        ),
        0,
    )
    for promise, said in {
        "order": "expected key-order, linearizable, recency=TIME, writes=TIME, produce-p99=TIME",
        "recency=3": "expected a time such as 500ms",
        "recency=99999999999999m": "expected a shorter time",
        "exactly-once=": "expected the name of a group",
        "exactly-once=h": "the history has no group of that name",
        "retention=t-9,log-start=1": "the history has no partition of that name",
        "retention=t-0": "expected log-start=N",
        "retention=t-0,log-start=-1": "expected a number",
        "retention=t-0,log-start=1,retention.hours=1": "retention.bytes=N",
        "retention=t-0,log-start=1,delete.retention.ms=5": "expected cleanup.policy=compact",
    }.items():
        expect(
            f"--guarantee {promise}",
            check("--guarantee", promise, young),
            2,
            f"--guarantee {promise.split(',')[0]}",
            said,
        )
    expect(
        "a promise about no log",
        check("--guarantee", "key-order", valid),
        2,
        "--guarantee applies to logs, and this history is not a log",
    )


def test_json_has_the_witness():
    result = json.loads(check("--json", invalid).stdout)
    assert (
        result["verdict"] == "invalid" and result["anomalies"][0]["anomaly"] == "not-linearizable"
    ), result
    assert result["tested"]["operations"] == 3, result
    assert (
        result["linearizability"]["minimal"] and len(result["linearizability"]["witness"]) == 3
    ), result
    result = json.loads(
        check("--json", "--consistency", "causal", CORPUS / "sessions-causal.txt").stdout
    )
    assert result["cycles"][0]["anomaly"] == "causal-cycle" and "commit" in [
        step["dependency"] for step in result["cycles"][0]["steps"]
    ], result


def test_bad_input_gets_its_fix():
    expect("no such file", check(CORPUS / "none.edn"), 2, "none.edn: No such file or directory")
    expect(
        "a broken line",
        check("-", text="{:type :ok}\n{:type :done}\n"),
        2,
        'stdin:2:8: "type" must be',
    )
    expect(
        "a broken line of a known workload",
        check("--model", "register", "-", text="{:type :done}\n"),
        2,
        'stdin:1:8: "type" must be',
    )
    expect("no format", check("-", text="<html>"), 2, "pass --format")
    expect("an unknown model", check("--model", "regster", valid), 2, "did you mean register?")
    expect(
        "an unknown requirement",
        check("--require", "luck=1", valid),
        2,
        "--require luck=1: there are acknowledged=N",
    )
    expect("two checkers", check("--log", "--elle-register", valid), 2, "exclude each other")

    expect(
        "a merge of one process in two files",
        check("--merge", valid, invalid),
        2,
        'to be merged, each event needs its "time"',
    )


def test_a_picture_and_a_manifest(folder):
    picture = folder / "finding.dot"
    check("--dot", picture, CORPUS / "list-G1c.edn")
    assert picture.read_text().startswith("digraph"), picture.read_text()
    picture.unlink()

    (folder / "a.edn").write_text(invalid.read_text())
    manifest = {
        "format": "faultline-corpus",
        "version": 1,
        "histories": [{"file": "a.edn", "check": "register", "verdict": "valid"}],
    }
    (folder / "manifest.json").write_text(json.dumps(manifest))
    expect(
        "not as the manifest says",
        check(folder / "manifest.json"),
        1,
        "a.edn: expected valid, got invalid: not-linearizable",
        "0 of 1 are as the manifest says",
    )
    manifest["histories"][0].update(verdict="invalid", anomalies=["not-linearizable"])
    (folder / "manifest.json").write_text(json.dumps(manifest))
    expect("as the manifest says", check(folder), 0, "1 of 1 are as the manifest says")
    manifest["histories"][0]["guarantee"] = ["order"]
    (folder / "manifest.json").write_text(json.dumps(manifest))
    expect(
        "a manifest with an unknown promise",
        check(folder),
        2,
        'history 1: guarantee "order": expected key-order',
    )
    del manifest["histories"][0]["guarantee"]
    manifest["histories"][0]["kind"] = "odd"
    (folder / "manifest.json").write_text(json.dumps(manifest))
    expect("a manifest with an unknown key", check(folder), 2, 'history 1: unknown key "kind"')


def test_output_that_cannot_be_written_is_an_error():
    with open("/dev/full", "w") as full:
        ran = subprocess.run(
            [FAULTLINE, "check", valid], stdout=full, stderr=subprocess.PIPE, text=True
        )
        assert ran.returncode == 5 and "faultline: " in ran.stderr, (
            f"a full disk as stdout: status {ran.returncode}\n{ran.stderr}"
        )


def test_convert_keeps_the_verdict_and_the_files_of_the_user(folder):
    for form in ("jsonl", "json", "edn", "jepsen-log", "porcupine"):
        written = folder / form
        expect(f"to {form}", convert("--to", form, "--out", written, invalid), 0)
        expect(f"{form} checked", check(written), 1, f"format {form}", "not-linearizable 1")
    expect(
        "a format that cannot say it",
        convert("--to", "sessions", "--out", folder / "x", invalid),
        2,
        "cannot be written as sessions",
    )
    assert not list(folder.glob("x*")), "a file was left behind"
    link = folder / "link"
    link.symlink_to(folder / "target")
    expect(
        "a link, which is the user's own",
        convert("--to", "json", "--out", link, valid),
        2,
        "not written by Faultline",
    )
    assert link.is_symlink() and not (folder / "target").exists(), (
        "the link was replaced or followed"
    )
    expect(
        "an unknown format",
        convert("--to", "jsn", invalid),
        2,
        "--to jsn: unknown",
        "Did you mean json?",
    )
    expect("to stdout", convert("--to", "json", "-", text=valid.read_text()), 0, '"type":"invoke"')
    expect(
        "a log of ours",
        convert("--to", "edn", "--lossy", CORPUS / "log-lost-commit.jsonl"),
        0,
        "left out, the format cannot express it:",
    )
    expect(
        "a log of ours, whole",
        convert("--to", "edn", CORPUS / "log-lost-commit.jsonl"),
        2,
        "--lossy leaves this out",
    )

    call = (
        '{{"process":{0},"type":"invoke","f":"{1}","value":{2},"time":{3}}}\n'
        '{{"process":{0},"type":"ok","f":"{1}","value":{4},"time":{5}}}\n'
    )
    writer, reader = folder / "writer.json", folder / "reader.json"
    writer.write_text(call.format(0, "write", 1, 10, 1, 20))
    reader.write_text(call.format(1, "read", "null", 30, "null", 40))
    expect("alone", check(reader, "--model", "register"), 0)
    expect("merged", check("--merge", writer, reader), 1, "writer.json and 1 more: invalid")
    expect(
        "merged and written",
        convert("--to", "edn", writer, reader),
        0,
        "{:time 30 :process 1 :type :invoke :f :read",
    )
