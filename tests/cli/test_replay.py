"""Tests that a report replays for a reader who has nothing else, and that each file of its folder
can be read back."""

import html
import json
import os
import pathlib
import random
import re
import shlex
import shutil

import pytest

from support.program import FAULTLINE, faultline

pytestmark = pytest.mark.usefixtures("folder")

LOSING = """
duration = "500ms"
cluster.brokers = 1
topic = [{ name = "orders" }]
producer = [{ name = "writer", every = "50ms" }]
fault = [{ at = "400ms", kind = "wipe", node = "broker-0", id = "kill-0" }]
"""
QUICK = "--no-shrink", "--jobs=1"


def saved(text, name="s.toml"):
    pathlib.Path(name).parent.mkdir(exist_ok=True)
    pathlib.Path(name).write_text(text)
    return name


def only(pattern):
    (path,) = pathlib.Path().glob(pattern)
    return path


def replay_as_a_reader(page, *more):
    """Runs the page's command in a shell, in a folder that has only the page."""
    command = html.unescape(re.search(r'id="command"[^>]*>(.*?)</', page.read_text())[1])
    for name in "mail", "bin":
        pathlib.Path(name).mkdir(exist_ok=True)
    shutil.copy(page, "mail")
    pathlib.Path("bin/faultline").symlink_to(FAULTLINE)
    path = {"PATH": os.path.abspath("bin") + ":" + os.environ["PATH"]}
    assert "/" not in command.replace("./-", "")
    shell = "sh", "-c", " ".join((command, *more))
    assert (
        "matches the report" in faultline(program=shell, cwd="mail", variables=path, status=1).text
    )


@pytest.mark.parametrize(
    "words, status, page",
    [
        (("run", "--no-shrink", "--out=my out"), 1, "my out/*/report.html"),
        (("why", "--budget=0s", "--out=my out"), 0, "my out/report.html"),
        (("report", '--out=to/-it\'s "a" <b>.html'), 0, "to/*.html"),
    ],
)
def test_the_command_of_a_report_needs_only_that_file(words, status, page):
    options = "--seed=7", "--set=duration=600ms", "--bug=kip-101"
    faultline(*words, saved(LOSING), *options, status=status)
    replay_as_a_reader(only(page))


def test_the_terminal_keeps_the_command_for_the_folder_of_the_author():
    said = faultline("run", saved(LOSING, "./-a b.toml"), *QUICK, status=1).stdout
    program, *words = shlex.split(said.splitlines()[-1])
    assert program == FAULTLINE
    faultline(*words, *QUICK, status=1)


def test_a_report_names_the_program_that_it_lacks_and_looks_for_it_beside_itself():
    saved("cat > /dev/null", "author/check.sh")
    file = saved(LOSING + 'property = [{ command = ["sh", "check.sh"] }]', "author/s.toml")
    faultline("run", file, *QUICK, "--out=out", status=1)
    page = only("out/*/report.html")
    assert "needs the program sh check.sh" in page.read_text()

    shutil.move("author", "mail")
    saved("cat > /dev/null; : > ran", "mail/check.sh")
    replay_as_a_reader(page, "--allow-commands")
    assert pathlib.Path("mail/ran").exists()


def read_everything_back(file, *options):
    """Fails unless each file that a campaign and `shrink` write gives the run back."""
    for _ in range(2):  # The second time, the folder's list must name the files as Faultline's.
        words = "run", file, *QUICK, *options, "--seeds=2", "--out=out", "--json"
        first = faultline(*words, status=1, errors="replace").json["seeds"][0]
    folder = only("out/*-seed-1")
    for path in folder / "report.html", folder / "scenario.toml", only("out/*.campaign.toml"):
        (again,) = faultline("run", path, *QUICK, "--json", status=1).json["seeds"]
        assert again["hash"] == first["hash"], path
    faultline("check", folder / "history.jsonl", status=1)
    assert ">damaged</b>" not in pathlib.Path("out/index.html").read_text()
    return folder


@pytest.mark.ci
@pytest.mark.parametrize("seed", range(2))
def test_any_name_of_the_greatest_length_is_read_back(seed):
    draw = random.Random(seed)

    def text(letters, size):
        return "".join(draw.choices(letters, k=size))

    awkward = ["\n", "\r", "\0", "\x1b", "\x7f", "\t", '"', "'", "\\", "<", "#", ".", " ", "a"]
    topics = [text("ab.-", 248) + str(number) for number in range(4)]
    scenario = f"""
    name = {json.dumps(text(awkward, 190) + "\nseed 9")}
    duration = "500ms"
    cluster.brokers = 1
    topic = [{", ".join(f'{{ name = "{name}" }}' for name in topics)}]
    producer = [{{ name = "writer", every = "50ms", topics = {json.dumps(topics)} }}]
    consumer = [{{ name = "reader", topics = {json.dumps(topics)} }}]
    fault = [{{ at = "400ms", kind = "wipe", id = {json.dumps(text(awkward, 5000))} }}]
    """
    folder = read_everything_back(saved(scenario.replace("\x7f", "\\u007f")))
    shrunk = faultline("shrink", folder, "--tries=1", "--budget=1s", "--jobs=1", "--json").json
    again = faultline("run", "./" + shrunk["file"], *QUICK, "--json", status=1).json
    assert again["seeds"][0]["seed"] == shrunk["seed"]


def test_a_file_name_that_is_not_utf_8_is_read_back():
    read_everything_back(saved(LOSING, os.fsdecode(b"caf\xe9.toml")))


def test_a_random_fault_with_the_id_of_a_stated_one_is_read_back():
    folder = read_everything_back(
        saved(LOSING + 'chaos.kill = { every = "100ms", restart_after = "1ms" }')
    )
    assert (folder / "scenario.toml").read_text().count('id = "kill-0"') == 2


def test_a_report_may_be_larger_than_a_scenario():
    padding = "x" * (17 << 20)
    faultline("report", saved(LOSING), "--out=r.html")
    page = pathlib.Path("r.html")
    page.write_text(page.read_text() + f"<!-- {padding} -->")
    assert "matches the report" in faultline("run", page, *QUICK, status=1).stdout
    assert "16 MiB" in faultline("run", saved(f"{LOSING}# {padding}"), status=2).stderr
