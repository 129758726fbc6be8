"""The ways in which `check` ends."""

import os

from cli.agreement import Case
from support.program import CORPUS

VALID, INVALID = CORPUS / "register-cas-valid.edn", CORPUS / "register-cas.edn"
ONLY_A_WRITE = """{:process 0 :type :invoke :f :txn :value [[:append 1 1]]}
{:process 0 :type :ok :f :txn :value [[:append 1 1]]}"""
MANIFEST = """{"format": "faultline-corpus", "version": 1,
  "histories": [{"file": "%s", "check": "register", "verdict": "valid"}]}"""


def case(outcome, *words, files=None, **more):
    def arguments(_request, folder):
        for name, text in (files or {}).items():
            (folder / name).write_text(text)
        return ["check", *words]

    return Case(outcome, arguments, **more)


def never_written(_request, folder):
    os.mkfifo(folder / "h")
    return ["check", "h"]


CASES = {
    "valid": case("passed", VALID, headline=".*: valid$", has_page=True),
    "as the manifest says": case(
        "passed", "manifest.json", files={"manifest.json": MANIFEST % VALID}, streams=True
    ),
    "invalid": case("failed", INVALID, headline=".*: invalid$", has_page=True),
    "too little was tested": case("failed", VALID, "--require=acknowledged=9", has_page=True),
    "one of two": case("failed", VALID, INVALID, headline="2 histories: 1 valid", streams=True),
    "against the manifest": case(
        "failed", "manifest.json", files={"manifest.json": MANIFEST % INVALID}, streams=True
    ),
    "nothing was read": case(
        "no-verdict", "h", files={"h": ONLY_A_WRITE}, headline="h: unknown", has_page=True
    ),
    "an empty file": case("bad-input", "h", files={"h": ""}, headline="h: the file is empty"),
    "an unreadable file beside an invalid one": case("bad-input", INVALID, "absent", streams=True),
    "an unwritten picture": case("error", INVALID, "--dot=/dev/full", headline="error: --dot"),
    "interrupted": Case("interrupted", never_written),
}
