"""Tests index.html: the table of failed seeds, the reports of their causes, and old reports."""

import html
import json
import pathlib
import re
import shlex
import shutil

import pytest

from cli.browser import Browser
from support.program import faultline

pytestmark = [pytest.mark.ci, pytest.mark.usefixtures("folder")]

CLIENTS = """
topic = [{ name = "orders" }]
producer = [{ name = "writer", every = ["50ms", "100ms"] }]
"""
TOO_SLOW = 'property = [{ measure = "produce_latency", at_most = "1us" }]\n'
# The number of brokers decides which rule a seed breaks first.
SEVERAL_CAUSES = f"""{CLIENTS}{TOO_SLOW}
duration = "1s"
cluster.brokers = [1, 3]
fault = [{{ at = "400ms", kind = "wipe", node = "broker-0" }}]
"""
FIXED = f"""{CLIENTS}
duration = "2s"
cluster = {{ brokers = 2, config = {{ "min.insync.replicas" = 2 }} }}
fault = [{{ at = "300ms", kind = "power_loss", node = "all brokers", restart_after = "10ms" }}]
"""
TOLERATED_LOSS = f"""{CLIENTS.replace("every", 'acks = "1", every')}{TOO_SLOW}
duration = "4s"
cluster.brokers = 3
fault = [{{ at = "300ms", kind = "partition", node = "leader of orders-0", peer = "servers", \
for = "3s" }}]
"""
ROW = (
    r'<tr><th scope="row">(\d+)</th><td>(.*?)</td><td><code.*?>(.*?)</code></td><td><a href="(.*?)"'
)


def saved(text, name="s.toml"):
    pathlib.Path(name).parent.mkdir(exist_ok=True)
    pathlib.Path(name).write_text(text)
    return name


def run(*words, status=1, **options):
    return faultline("run", *words, "--no-shrink", "--jobs=1", status=status, **options)


def index(folder="out"):
    return pathlib.Path(folder, "index.html").read_text()


def headline(folder="out"):
    return re.search("<h1>(.*)</h1>", index(folder))[1]


def rows(folder="out"):
    """Returns the seed, the rule, the command and the link of each."""
    return [tuple(map(html.unescape, row)) for row in re.findall(ROW, index(folder))]


def replayed(command, folder, status=1):
    program, _, *words = shlex.split(command)
    assert "/" not in program
    (seed,) = run(*words, "--json", cwd=folder, status=status).json["seeds"]
    return seed


def main_rule(seed):
    rules = [finding["anomaly"] for finding in seed["findings"]]
    return "lost-write" if "lost-write" in rules else rules[0]


def test_each_failed_seed_is_a_row_that_replays_and_links_a_report_of_its_cause():
    file = saved(SEVERAL_CAUSES, "it's <b>.toml")
    seeds = run(file, "--seeds=5", "--set=duration=900ms", "--out=out", "--json").json["seeds"]
    pathlib.Path(file).unlink()
    shutil.move("out", "moved")

    table = {int(seed): rest for seed, *rest in rows("moved")}
    assert {seed: row[0] for seed, row in table.items()} == {
        seed["seed"]: main_rule(seed) for seed in seeds
    }
    links = {rule: link for rule, _, link in table.values()}
    assert len(set(links.values())) == len(links) == index("moved").count("<article") > 1
    assert "<b>." not in index("moved") and " in 5 of 5 seeds" in headline("moved")
    for report in faultline("report", "moved", "--format=json").json:
        assert table[report["seed"]][0] == report["anomaly"]
    assert replayed(table[3][1], "moved")["hash"] == seeds[2]["hash"]


def test_a_seed_with_several_rules_has_the_same_one_in_the_terminal_the_index_and_its_report():
    result = run(saved(FIXED), "--bug=kip-101", "--seeds=1..2", "--out=out", "--json").json
    seed, rule, _, link = rows()[0]
    report = json.loads(pathlib.Path("out", link).with_name("report.json").read_text())
    assert (report["seed"], report["anomaly"]) == (int(seed), rule)
    assert rule == "lost-write" != report["findings"][0]["anomaly"]
    assert result["why"]["explanation"]["rule"] == rule


def test_files_of_one_name_have_their_own_rows_and_reports():
    deep = "d" * 200
    saved(SEVERAL_CAUSES, f"{deep}/{'s' * 100}.toml")
    saved(FIXED + TOO_SLOW, f"other/{'s' * 100}.toml")
    run(".", "--out=out")
    (_, one, _, first), (_, other, command, second) = rows()
    assert one != other and first != second and one in headline()
    assert main_rule(replayed(command, "out", status=3)) == other


def test_the_report_of_an_earlier_run_is_marked_and_still_replays():
    file, page = saved(FIXED), pathlib.Path("out/s-seed-1/report.html")
    run(file, "--bug=kip-101", "--seeds=2", "--out=out")
    notes = pathlib.Path(saved("mine", "out/s-seed-1/notes.txt"))
    assert "old report" in run(file, "--seeds=2", "--out=out", status=0).stdout
    assert "safety violated" not in index() and "<article" not in index()
    assert re.search(r'id="old-reports"(.|\n)*href="s-seed-1/report.html"', index())
    assert "This report is old" in page.read_text() and notes.read_text() == "mine"
    assert "report.html (old)" in faultline("report", "out", "--format=text").stdout
    assert "matches the report" in run(page).stdout

    run(file, "--bug=kip-101", "--out=out")
    assert "This report is old" not in page.read_text()
    assert re.search(r'id="other-reports"(.|\n)*safety violated', index())
    page.write_text(changed := page.read_text() + "<!-- mine -->")
    run(file, "--seeds=2..3", "--out=out", status=0)
    assert page.read_text() == changed and 'id="other-reports"' in index()


def test_a_campaign_is_headed_by_its_rule_and_not_by_a_tolerated_loss():
    said = run(saved(TOLERATED_LOSS), "--seeds=2", "--out=out", status=3).stdout.partition("\n")[0]
    assert re.fullmatch(r".*bound-exceeded in 2 of 2 seeds; .* lost \(acks=1\).*", said)
    assert headline() == "bound-exceeded in 2 of 2 seeds"


def test_a_hunt_lists_each_failed_run_under_its_rule_until_a_later_hunt_passes():
    words = "hunt", "--focus", saved(TOLERATED_LOSS), "--runs=2", "--jobs=1", "--budget=1m"
    said = faultline(*words, "--out=shard", status=1).stdout
    assert said.startswith("failed: 1 finding in 2 runs: bound-exceeded\nThe profiles allow this")
    faultline("hunt", "merge", "shard", "--out=out", status=1)
    assert headline() == "1 finding in 2 runs: bound-exceeded"
    _, (seed, rule, command, link) = rows()
    again = replayed(command, "out", status=3)
    assert (again["seed"], main_rule(again)) == (int(seed), rule)

    saved(FIXED)
    faultline(*words, "--out=out")
    assert "<article" not in index()
    assert "This report is old" in pathlib.Path("out", link).read_text()


def test_ten_thousand_rows_are_all_there_but_only_the_first_are_laid_out():
    run(saved(FIXED), "--bug=kip-101", "--seeds=2", "--out=out")
    file = pathlib.Path("out/s.overview.json")
    overview = json.loads(file.read_text())
    cause = overview["causes"][0]
    row = cause["runs"][0]
    cause["runs"] = [row | {"seed": seed} for seed in range(1, 10_001)]
    cause["failures"] = {row["rule"]: 10_001}
    file.write_text(json.dumps(overview))
    faultline("report", "out")
    assert len(rows()) == 10_000 and "not listed: 1 failed run" in index()

    with Browser() as browser:
        browser.open("out/index.html", width=640, scripts=False)

        def shown():
            return browser.evaluate(
                "[...document.querySelectorAll('.runs tbody tr')]"
                ".filter(row => row.checkVisibility()).length"
            )

        assert shown() == 100
        assert browser.evaluate("document.documentElement.scrollWidth") <= 640
        browser.evaluate("[...document.querySelectorAll('details[open] a')].at(-1).focus()")
        browser.press("Tab", "Enter")
        assert shown() == 600 and not browser.problems()
