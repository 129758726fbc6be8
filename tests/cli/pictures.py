"""Renews the pictures of reports in docs/images, with the program that FAULTLINE names or else with
that of build/release. The pictures of `app` are not among them.

usage: PYTHONPATH=tests build/python/bin/python3 -m cli.pictures [NAME...]
"""

import contextlib
import pathlib
import sys
import tempfile

from cli.browser import Browser
from support.program import CORPUS, FAULTLINE, ROOT, faultline

# A picture's command, its page, and its first and last element.
PICTURES = {
    "report": (("why", "unclean-election"), "report.html", "header", "#space-time"),
    "player": (("report", "acks-1-loss"), "report.html", "#player"),
    "report-group": (("report", "kafka-16147"), "report.html", "#group"),
    "report-transaction": (("report", "read-past-last-stable"), "report.html", "#transactions"),
    "report-cycle": (("check", CORPUS / "list-G2-item.edn"), "report.html", "#cycle"),
    "campaign": (
        ("run", "leader-crash", "--seeds", "30"),
        "index.html",
        "header",
        ".card:has(.histograms)",
    ),
}


def renew(browser, name):
    command, file, *elements = PICTURES[name]
    out = file if command[0] == "report" else "report"
    # A report shows how the program was called, so that must not be a path of this machine.
    pathlib.Path("bin").mkdir()
    pathlib.Path("bin/faultline").symlink_to(FAULTLINE)
    path = {"PATH": f"{pathlib.Path('bin').resolve()}:/usr/bin:/bin"}
    ran = faultline(*command, "--out", out, status=None, program=["faultline"], variables=path)
    assert ran.returncode in (0, 1), ran.text

    browser.open(next(pathlib.Path().rglob(file)))
    if name == "report":
        browser.evaluate("void ['lookup', 'player'].forEach(id => byId(id).remove())")
    if name == "player":
        browser.click("#player-time")  # The middle of the run is in the network partition.
        browser.evaluate("document.activeElement.blur()")
    browser.screenshot(ROOT / f"docs/images/{name}.png", *elements)


def main():
    with Browser() as browser:
        for name in sys.argv[1:] or PICTURES:
            with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
                renew(browser, name)


if __name__ == "__main__":
    main()
