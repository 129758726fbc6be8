"""Tests what report.html draws, in real browsers and in the way that a reader uses the page."""

import os
import pathlib
import re

import pytest

from cli.sample_pages import (  # noqa: F401
    browser,
    collisions,
    page,
    page_is_tidy,
    player_time,
    started_browser,
)
from support.program import CORPUS, SCENARIOS, faultline

pytestmark = pytest.mark.ci


UNCLEAN = SCENARIOS / "replication/unclean-election.toml"
WORDS = ("#headline", "#chain li", "#guarantee", "#command", "#covered dd")


@pytest.fixture(scope="module")
def explained(tmp_path_factory):
    folder = tmp_path_factory.mktemp("why")
    options = ("--set", "duration=12s", "--no-shrink", "--branches", "1", "--out", "explained")
    faultline("why", UNCLEAN, *options, cwd=folder)
    return folder / "explained/report.html"


def require_visible(*selectors):
    for selector in selectors:
        assert browser.visible(selector), f"{selector} is not visible"


def view():
    return [float(number) for number in re.findall(r"-?[\d.]+", browser.visible("#view-range")[0])]


def span():
    begin, end = view()
    return end - begin


def arrows():
    return browser.visible("#diagram .message", "element.describe().join(' ')")


def plot_titles():
    return browser.visible(".plot", "element.ariaLabel.split(',')[0]")


def open_report_of(scenario, *options):
    faultline("report", SCENARIOS / f"{scenario}.toml", "--out", "one.html", *options)
    browser.open("one.html")


def test_everything_is_visible(explained):
    browser.open(explained)
    require_visible(
        *WORDS,
        "#parts li",
        "#scenario",
        "#diagram .message",
        "#diagram .band.network",
        "#diagram .band.process",
        "#diagram .mark.election",
        "#diagram .mark.isr",
        "#diagram .operation.offending",
        "#snapshots .records",
        "#snapshots .truncated",
        "#snapshots .watermark",
        "#leaders rect",
        "#faults .band",
    )
    assert len(browser.visible("#diagram .badge")) == len(browser.visible("#chain li"))
    assert {"broker-0", "broker-1", "final-reader"} <= set(browser.visible("#diagram .lane"))
    assert min(browser.visible("#diagram .lane", "element.getBBox().x")) > -2
    assert not browser.evaluate(
        "run.messages.items.filter(message => message.kind === 'Unreadable')"
    )
    assert not browser.visible("#group, #transactions, #cycle")
    titles = plot_titles()
    assert titles == [
        "Probability of the violation",
        "Throughput",
        "Latency",
        "Unavailability",
        "Replication lag",
    ], titles
    # Lines are opaque and coloured; axes are grey, and the bands of faults translucent.
    has_line = """element.getContext('2d').getImageData(0, 0, element.width, element.height).data
                  .some((red, i, all) => i % 4 === 0 && all[i + 3] > 200 && Math.abs(red - all[i + 2]) > 60)"""
    assert browser.visible(".plot canvas:first-of-type", has_line) == [True] * 5


def test_without_scripts_the_timeline_is_there(explained):
    browser.open(explained, scripts=False)
    require_visible(*WORDS, "#picture circle", "#picture .violation")
    assert not browser.visible("button, .scripted")


def test_zoom_and_pan_move_the_view(explained):
    browser.open(explained)
    timeline = view()
    browser.click("#show-all")
    whole = span()
    browser.click("#zoom-in")
    assert abs(span() - whole / 2) < 0.01
    before = view()
    browser.click("#diagram", drag=-100)
    assert view()[0] > before[0] and abs(span() - whole / 2) < 0.01
    browser.click("#zoom-out")
    assert abs(span() - whole) < 0.01
    browser.click("#show-timeline")
    assert view() == timeline
    ticks = browser.visible(".plot", "element.textContent")
    browser.click(".plot", drag=200)
    assert all(
        old != new for old, new in zip(ticks, browser.visible(".plot", "element.textContent"))
    )


def test_filters_take_away_what_they_name(explained):
    browser.open(explained)
    writer = re.search(r"→ (writer-\d)", " ".join(arrows()))[1]
    for menu, value, sign in (
        ("nodes", "broker-1", "broker-1 →"),
        ("clients", writer, f"→ {writer}"),
        ("partitions", "orders-0", "Produce: "),
        ("kinds", "Fetch", "Fetch: "),
    ):
        before = arrows()
        assert any(sign in arrow for arrow in before), sign
        browser.click(f"#filter-{menu} summary")
        browser.click(f"#filter-{menu} [value='{value}']")
        assert arrows() and not any(sign in arrow for arrow in arrows()), value
        assert value not in browser.visible("#diagram .lane")
        browser.click(f"#filter-{menu} [value='{value}']")
        assert arrows() == before
        browser.press("Escape")


def test_a_message_is_decoded_on_hover(explained):
    browser.open(explained)
    browser.click("#filter-kinds summary")
    browser.click("#filter-kinds button:nth-of-type(2)")
    browser.click("#filter-kinds [value='Produce']")
    browser.press("Escape")
    browser.point("#diagram .message.offending")
    (text,) = browser.visible("#tooltip")
    assert "Produce: broker-" in text and "base_offset=" in text, text


def test_the_keyboard_is_enough(explained):
    browser.open(explained)
    timeline = view()
    browser.press("Tab")
    browser.press("Enter")
    assert browser.evaluate("document.activeElement.id") == "player-time" and span() < 0.1
    for _ in range(40):
        if browser.evaluate("document.activeElement.id") != "diagram":
            browser.press("Tab")
    step = span()
    browser.press("+")
    before = view()
    browser.press("ArrowRight")
    assert span() < step and view()[0] > before[0]
    browser.press("0")
    assert view() == timeline
    told = [browser.press(key) or browser.visible("#tooltip")[0] for key in "nnp"]
    assert told[0] == told[2] != told[1]


def test_the_player_shows_each_instant():
    open_report_of("replication/acks-1-loss")
    chain = browser.evaluate("steps.map(step => step.at)")
    node = "element.dataset.node"

    browser.click("#player-time")
    browser.press("Home")
    assert player_time() == 0 and not browser.visible("#player .cut-sign")
    (old,) = browser.visible("#player-logs [data-log='orders-0'] .replica.leader", node)

    # The middle of the slider is in the partition, after the election.
    browser.click("#player-time")
    assert 3.5 < player_time() < 6 and len(browser.visible("#player .cut-sign")) == 2
    (title,) = browser.visible("#player-logs [data-log='orders-0'] summary")
    assert "ISR [" in title and old not in title, title
    (held,) = browser.visible(f"[data-log='orders-0'] [data-node='{old}'] .numbers")
    end, watermark = map(int, re.findall(r"\d+", held))
    assert end > watermark
    require_visible("#player .node.leads", "#player-logs .watermark", "#player-logs .records")

    before = player_time()
    browser.press("ArrowRight")
    assert player_time() > before
    browser.press("ArrowLeft")
    assert player_time() <= before

    for number, at in enumerate(chain, 1):
        browser.click(f"#chain li:nth-child({number})")
        assert abs(player_time() - at) < 1e-6
    browser.click("#chain li")
    assert browser.visible("#player-event b") == ["1"]
    browser.press("ArrowLeft", holding="Shift")
    require_visible("#player .in-flight")

    before = player_time()
    browser.press(" ")
    while player_time() == before:
        pass
    browser.press(" ")
    assert browser.visible("#player-play") == ["Play"] and player_time() > before

    browser.press("End")
    ends = browser.visible("[data-log='orders-0'] .numbers")
    assert len(ends) == 3 and len(set(ends)) == 1 and not browser.visible("#player .cut-sign")


def test_the_player_shows_the_servers_of_zookeeper():
    open_report_of("zookeeper/isolated-leader")
    browser.evaluate("document.querySelectorAll('#player-strip .band')[2].onclick()")
    assert len(browser.visible("#player .node.down")) == 1
    assert len(browser.visible("#player-logs .replica")) == 3


def luminance(colour):
    """WCAG 2, "relative luminance"."""
    channels = [((int(value) / 255 + 0.055) / 1.055) ** 2.4 for value in re.findall(r"\d+", colour)]
    return sum(weight * channel for weight, channel in zip((0.2126, 0.7152, 0.0722), channels))


def test_light_dark_and_paper_are_readable(explained):
    for scheme, media, dark in (
        ("light", "screen", False),
        ("dark", "screen", True),
        ("dark", "print", False),
    ):
        browser.open(explained, scheme=scheme, media=media)
        profile = luminance(
            browser.visible(".card", "getComputedStyle(element).backgroundColor")[0]
        )
        assert (profile < 0.5) == dark
        for colour in set(
            browser.visible(
                "h1, #chain span, small, .label, .lane, .tick", "getComputedStyle(element).color"
            )
        ):
            darker, lighter = sorted((profile, luminance(colour)))
            assert (lighter + 0.05) / (darker + 0.05) >= 4.5, f"{colour} in {scheme}"
    require_visible(*WORDS, "#diagram .message", ".plot")
    assert not browser.visible("button")


def test_histories_of_other_systems_get_the_same_report():
    names = ("kafka-lost-write.edn", "list-G1c.edn", "kv-append.jsonl")
    faultline("check", *(CORPUS / name for name in names), "--out", "checked", status=1)
    for name in names:
        browser.open(f"checked/{name}/report.html")
        require_visible(*WORDS, "#diagram .operation.offending")
        assert not browser.problems(), browser.problems()
    browser.open("checked/index.html")
    assert len(browser.visible("article a")) == len(names)


def test_a_cycle_joins_the_operations_that_prove_it():
    expected = {
        "list-G2-item.edn": {
            ("read(y) -> []", "rw", "append(y, 1)"),
            ("read(x) -> []", "rw", "append(x, 1)"),
        },
        "list-G-single-realtime.edn": {
            ("read(x) -> []", "rw", "append(x, 1)"),
            ("T2", "realtime", "T1"),
        },
        "register-G1c.edn": {
            ("write(x, 1)", "wr", "read(x) -> 1"),
            ("write(y, 1)", "wr", "read(y) -> 1"),
        },
        "kafka-G1c.edn": {
            ("send(0, 1)", "wr", "poll(0) -> 1"),
            ("send(1, 2)", "wr", "poll(1) -> 2"),
        },
    }
    faultline("check", *(CORPUS / name for name in expected), "--out", "cycles", status=1)
    # The texts of the boxes that lie just beyond both ends of the drawn line.
    ends = """(shaft => [[0, -5], [shaft.getTotalLength(), 12]].map(([length, beyond]) => {
        const {x, y} = shaft.getPointAtLength(length);
        const boxes = [...document.querySelectorAll('#cycle .transaction rect')];
        return boxes.find(box => box.isPointInFill(new DOMPoint(x, y + beyond))).nextSibling.textContent;
    }))(element.firstChild).toSpliced(1, 0, element.textContent)"""
    for name, edges in expected.items():
        browser.open(f"cycles/{name}/report.html")
        assert {tuple(edge) for edge in browser.visible("#cycle svg .dependency", ends)} == edges, (
            name
        )
        assert len(browser.visible("#cycle li")) == 2 and not collisions()


def test_a_failure_of_a_group_shows_owners_and_offsets():
    open_report_of("known-bugs/kafka-16147", "--set", "expect={}")
    require_visible("#group rect.owner")
    open_report_of("known-bugs/kafka-16147")

    require_visible(
        "#group rect.owner.offending",
        "#group .committed",
        "#group .commit.offending",
        "#group .badge.violation",
    )
    assert not browser.visible("#replicas, #leaders, #transactions") and plot_titles() == [
        "Throughput"
    ]


def test_a_failure_of_a_transaction_shows_markers_and_the_last_stable_offset():
    browser.open(page("transaction"))
    require_visible(
        "#transactions .is-open", "#transactions .is-aborted", "#transactions .marker.is-abort"
    )
    (read,) = browser.visible("#transactions rect.read", "box.right")[-1:]
    assert min(browser.visible("#transactions path.stable", "box.right")) < read
    assert not browser.visible("#replicas, #group") and plot_titles()[0].startswith(
        "Last stable offset"
    )


def test_a_report_of_zookeeper_has_no_words_of_kafka():
    browser.open(page("zookeeper"))
    require_visible("#lifetimes .band")
    words = " ".join(browser.visible("#filters, #plots h3"))
    assert "Znodes" in words and not re.search("Partitions|records|ISR", words), words


def test_a_broken_property_is_plotted():
    faultline(
        "report",
        SCENARIOS / "replication/promises.toml",
        "--set",
        "fault[0].kind=power_loss",
        "--out",
        "promise.html",
    )
    browser.open("promise.html")
    assert any(
        "failover is quick" in title for title in browser.visible(".plot", "element.ariaLabel")
    )


def test_a_late_message_that_causes_a_step_stands_out():
    faultline(
        "run",
        SCENARIOS / "known-bugs/kafka-17754.toml",
        "--seeds",
        "1..40",
        "--no-shrink",
        "--out",
        "late",
    )
    browser.open(next(pathlib.Path("late").glob("*/report.html")))
    assert any(
        "EndTxn" in arrow
        for arrow in browser.visible("#diagram .message.cause", "element.describe()[0]")
    )


@pytest.mark.nightly
@pytest.mark.serial
def test_a_million_events_open_in_three_seconds():
    faultline(
        "report", UNCLEAN, "--set", "duration=520s", "--set", "chaos={}", "--out", "long.html"
    )
    browser.open("long.html")
    events = int(re.search(r"(\d+) events", browser.visible("#covered")[0])[1])
    size, took = (
        os.path.getsize("long.html"),
        browser.evaluate("performance.getEntriesByType('navigation')[0].duration"),
    )
    print(f"{events} events: {size} bytes, open after {took:.0f} ms")
    assert events >= 1_000_000 and size < 5_000_000 and 0 < took < 3000
    require_visible("#diagram .message.offending")
    browser.click("#show-all")
    require_visible("#diagram .omitted")
    browser.click("#faults .band")
    assert span() < 60 and arrows()
