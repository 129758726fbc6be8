"""One page of each kind that Faultline writes, and the browser that the tests of pages share.

Each test runs in Chromium in CI, and in Firefox at night."""

import contextlib
import functools
import pathlib
import tempfile

import pytest

from cli.browser import Browser
from support.program import CORPUS, SCENARIOS, faultline

TOPIC = "com.example.payments.settlement.v2"
MEMBER = "payments-settlement-service"
INPUTS = {
    "loss": """
        duration = "3s"
        cluster = { brokers = 3, config = { "min.insync.replicas" = 1 } }
        topic = [{ name = "orders", partitions = 3 }]
        producer = [{ name = "writer", acks = "1", every = ["40ms", "80ms"] }]
        checks.forbid = ["lost-acks-1"]
        [[fault]]
        at = "500ms"
        kind = "partition"
        node = "leader of orders-1"
        peer = "servers"
        for = "2400ms"
        """,
    "wide": f"""
        duration = "3s"
        cluster = {{ brokers = 12, config = {{ "min.insync.replicas" = 1 }} }}
        topic = [{{ name = "{TOPIC}", partitions = 50, replication = 3 }}]
        checks.forbid = ["lost-acks-1"]
        [[producer]]
        name = "<b>settlement-writer-of-the-payments"
        count = 2
        acks = "1"
        idempotent = false
        every = ["20ms", "40ms"]
        [[fault]]
        at = "300ms"
        kind = "partition"
        node = "leader of {TOPIC}-37"
        peer = "servers"
        for = "2600ms"
        """,
    "group": f"""
        bug = ["commit-of-old-generation"]
        duration = "6s"
        cluster = {{ brokers = 3, config = {{ "min.insync.replicas" = 2 }} }}
        topic = [{{ name = "{TOPIC}", partitions = 4 }}]
        producer = [{{ name = "writer", every = ["20ms", "100ms"] }}]
        group = [{{ name = "{MEMBER}", count = 2, work = ["50ms", "200ms"] }}]
        chaos.from = "1s"
        chaos.pause = {{ node = "member of {MEMBER}", every = "2s", for = ["2s", "3s"] }}
        """,
}
RUN = ("--no-shrink", "--jobs", "1", "--out", "out")
REPORT = ("--out", "report.html")
COMMANDS = {
    "loss": ("run", "loss.toml", *RUN),
    "wide": ("report", "wide.toml", *REPORT),
    "group": ("report", "group.toml", "--seed", "2", *REPORT),
    "transaction": ("report", SCENARIOS / "known-bugs/read-past-last-stable.toml", *REPORT),
    "zookeeper": ("report", SCENARIOS / "zookeeper/lock-without-fencing.toml", *REPORT),
    "history": ("check", CORPUS / "kafka-lost-write.edn", "--out", "out"),
    "cycle": ("check", CORPUS / "list-G2-item.edn", "--out", "out"),
    "share": ("check", CORPUS / "share-renewed.jsonl", "--out", "out"),
    "campaign": ("run", "loss.toml", "--seeds", "2", *RUN),
    "assessment": (
        *("assess", "--set", "acks=1", "--faults", "kill-leader", "--seeds", "1"),
        *("--table-only", "--jobs", "1", "--out", "out"),
    ),
}
BROWSERS = ("chromium", pytest.param("firefox", marks=pytest.mark.nightly))

browser = Browser()


@functools.cache
def folder_of_pages():
    return tempfile.TemporaryDirectory()


@functools.cache
def page(kind):
    folder = pathlib.Path(folder_of_pages().name, kind)
    folder.mkdir(exist_ok=True)
    for name, text in INPUTS.items():
        (folder / f"{name}.toml").write_text(text)
    ran = faultline(*COMMANDS[kind], status=None, cwd=folder)
    name = "index.html" if kind in ("campaign", "assessment") else "report.html"
    found = next(folder.rglob(name), None)
    assert found and ran.returncode in (0, 1), ran.text
    return found


@pytest.fixture(scope="module", params=BROWSERS, autouse=True)
def started_browser(request, tmp_path_factory):
    browser.name = request.param
    with contextlib.chdir(tmp_path_factory.mktemp("reports")), browser:
        yield


@pytest.fixture(autouse=True)
def page_is_tidy(started_browser):
    yield
    assert not (problems := browser.problems()), problems
    assert not (pairs := collisions()), pairs


def collisions(shapes="text"):
    """The pairs of shapes of one picture that overlap. The box of a text is higher than its
    letters."""
    return browser.evaluate(f"""[...document.querySelectorAll('.scripted svg')].flatMap(svg => {{
        const boxes = [...svg.querySelectorAll('{shapes}')].filter(it => it.checkVisibility()).map(it => {{
            // Firefox's getBoundingClientRect() would include the halo of a label.
            const [box, to] = [it.getBBox(), it.getScreenCTM() ?? new DOMMatrix()];
            const [x, y] = [to.e + to.a * box.x, to.f + to.d * box.y];
            return [it.textContent, new DOMRect(x, y, to.a * box.width, to.d * box.height)];
        }});
        const overlap = (a, b) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1 &&
                                  Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 4;
        return boxes.flatMap(([one, a], i) => boxes.slice(0, i).filter(([, b]) => overlap(a, b)).map(([other]) => [one, other]));
    }})""")


def until(condition):
    """Each attempt asks the browser, which works meanwhile."""
    assert any(condition() for _ in range(2000))


def player_time():
    return float(browser.visible("#player-clock")[0].split()[0])
