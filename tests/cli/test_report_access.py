"""Tests that everybody can use a report: with the keyboard alone, in a narrow window, with long
names, and by the rules of axe-core."""

import itertools
import json
import pathlib

import pytest

from cli.sample_pages import (  # noqa: F401
    COMMANDS,
    MEMBER,
    TOPIC,
    browser,
    collisions,
    page,
    page_is_tidy,
    player_time,
    started_browser,
    until,
)
from support.program import ROOT, faultline

pytestmark = pytest.mark.ci

AXE = ROOT / "build/tools/javascript/node_modules/axe-core/axe.min.js"
# The letters of a picture scale with it.
TEXT_SIZE = "parseFloat(getComputedStyle(element).fontSize) * element.getScreenCTM().a"


def has_focus(selector):
    return browser.evaluate(f"document.activeElement.matches({selector!r})")


def tab_to(selector):
    assert any(browser.press("Tab") or has_focus(selector) for _ in range(120)), selector


def serious_violations():
    assert AXE.exists(), "axe-core is missing: run ./dev setup"
    browser.run(AXE.read_text() + ";null")
    return browser.evaluate("""axe.run({resultTypes: ['violations'], preload: false}).then(result =>
        result.violations.filter(it => ['serious', 'critical'].includes(it.impact))
            .map(it => [it.id, ...it.nodes.slice(0, 3).map(node => node.html + node.failureSummary)]))""")


@pytest.mark.parametrize("kind", COMMANDS)
def test_a_narrow_window_has_no_tiny_text_and_no_serious_violation(kind):
    browser.open(page(kind), width=640)
    assert browser.evaluate("document.documentElement.scrollWidth") <= 640
    assert min(browser.visible("svg text", TEXT_SIZE), default=9) >= 8.99
    assert not serious_violations()


def test_the_dark_page_with_everything_open_has_no_serious_violation():
    browser.open(page("loss"), scheme="dark")
    browser.click("#lookup-blamed")
    browser.click("#diagram .message")
    browser.enter("#player-go input", "never")
    browser.click("#filter-kinds summary")
    assert not serious_violations()


def test_a_narrow_window_keeps_its_menus_and_its_still_picture_readable():
    browser.open(page("group"), width=640, scripts=False)
    assert min(browser.visible("#picture text", TEXT_SIZE)) >= 9
    names = browser.visible("#picture text:has(title)", "element.firstChild.data")
    assert len(set(names)) == len(names) > 1
    browser.open(page("group"))
    browser.resize(640)
    until(lambda: browser.visible("#group svg", "element.viewBox.baseVal.width")[0] < 640)
    for menu in ("nodes", "clients", "partitions", "kinds"):
        browser.click(f"#filter-{menu} summary")
        assert browser.visible(f"#filter-{menu} > div", "box.left >= 0 && box.right <= 640") == [
            True
        ]


def test_tab_passes_every_control_and_is_never_trapped():
    browser.open(page("transaction"))
    browser.press("Tab", "Tab")
    assert has_focus("#chain li:nth-child(2)")
    for control in (
        "#lookup-query",
        "#player-time",
        "#transactions .picture",
        "#diagram",
        "#plots",
    ):
        tab_to(control)
    browser.press("Tab", holding="Shift")
    assert not has_focus("#plots")


def test_the_keyboard_pins_a_message_and_works_the_filters_and_plots():
    browser.open(page("loss"))
    tab_to("#filter-nodes summary")
    browser.press(" ", "Tab", "Tab", "Tab", " ", "Escape")
    assert has_focus("#filter-nodes summary") and "broker-0" not in browser.visible(
        "#diagram .lane"
    )
    tab_to("#diagram")
    until(lambda: browser.press("n") or browser.visible("#diagram .message.current"))
    (title,) = browser.visible("#tooltip b")
    browser.press("Enter", "Tab")
    assert browser.visible("#pinned b") == [title] and has_focus("#pinned-copy")
    tab_to("#plots")
    ticks = browser.visible(".plot")
    browser.press("+")
    assert browser.visible(".plot") != ticks


def test_the_keys_of_the_player_work_after_any_click():
    browser.open(page("loss"))
    for place in ("#player-strip .badge", "#player .node", "#player-on", ".log summary", "h1"):
        browser.click(place)
        browser.press("Home", "ArrowRight")
        assert 0 < player_time() < 1, place
        opened = browser.visible(".log[open]", "element.dataset.log")
        browser.click("#player-on" if place == ".log summary" else place)
        browser.press(" ")
        assert browser.visible("#player-play") == ["Pause"], place
        browser.press(" ")
        assert browser.visible("#player-play") == ["Play"], place
        assert browser.visible(".log[open]", "element.dataset.log") == opened

    # A button that the Tab key has reached keeps Space.
    browser.click("#player-time")
    browser.press("Home")
    until(lambda: browser.press("Tab", holding="Shift") or has_focus("#player-on"))
    browser.press(" ")
    assert player_time() > 0 and browser.visible("#player-play") == ["Play"]


def test_long_names_stay_apart_and_show_in_full():
    browser.open(page("group"))
    browser.click("#filter-clients summary")
    browser.click("#filter-clients button")
    browser.press("Escape")
    for selector in ("#group text.name", "#diagram .lane", "#player .node .name"):
        names = browser.visible(selector)
        assert len(set(names)) == len(names) > 1 and any("…" in name for name in names), names
    browser.point(f"#diagram .lane[data-name='{MEMBER}-1']")
    assert browser.visible("#tooltip") == [f"{MEMBER}-1"]
    browser.click("#player-time")
    tab_to("#group .picture")
    browser.press("n")
    assert browser.visible("#tooltip")[0].startswith(f"{TOPIC}-")


@pytest.mark.parametrize("width", [1280, 640])
def test_no_caption_is_cut(width):
    browser.open(page("group"), width=width)
    is_whole = """element.firstChild.scrollHeight <= element.firstChild.clientHeight &&
        element.firstChild.getBoundingClientRect().bottom <= element.parentNode.getBoundingClientRect().bottom"""
    for _ in range(3):
        assert set(browser.visible("#diagram .caption", is_whole)) == {True}
        browser.click("#show-all")
        browser.click("#zoom-in")


def test_a_stale_read_with_long_texts_is_told_in_full():
    value = "the balance after a payment, " * 6
    events = [
        {"process": process, "type": kind, "f": f, "key": f"{TOPIC}-37", "value": value + end}
        for process, (f, end) in enumerate([("write", "a"), ("write", "b"), ("read", "a")])
        for kind in ("invoke", "ok")
    ]
    pathlib.Path("stale.json").write_text(json.dumps(events))
    faultline("check", "stale.json", "--out", "stale", status=1)
    browser.open("stale/report.html", scripts=False)
    assert "".join(browser.visible("#picture .violation")).endswith('a": ok')

    browser.open("stale/report.html")
    assert browser.visible("#diagram .operation.offending", "element.thing.lane") == ["process 2"]
    assert len(browser.visible("#diagram .operation.supporting")) == 2
    assert browser.visible(".key.supporting")
    assert "-37 " in browser.visible("#diagram .label.offending")[0]


def test_a_narrow_window_has_all_columns_of_an_assessment():
    browser.open(page("assessment"), width=640)
    assert browser.visible("#scroller", "element.scrollWidth - element.clientWidth") == [0]


def test_a_name_keeps_a_difference_in_any_place():
    families = [
        [
            f"com.example.payments.{region}.settlement.events-{i}"
            for region in ("eu", "us")
            for i in (1, 11)
        ],
        [f"{team}.department.of.payments.settlement-0" for team in ("red", "blue")],
        [f"{'a' * 30}{letter}{'b' * 30}" for letter in "xy"],
        ["the-settlement-of-payments", "the-settlement-of-payments-retry"],
    ]
    browser.open(page("history"))
    browser.evaluate(f"{list(itertools.chain(*families))}.forEach(addToNameTree)")
    for names in families:
        short = browser.evaluate(f"{names}.map(name => shortName(name, 110))")
        assert len(set(short)) == len(names), short
        assert max(browser.evaluate(f"{short}.map(name => textWidth(name))")) <= 110


def test_twelve_brokers_do_not_overlap_and_a_name_stays_text():
    browser.open(page("wide"))
    assert len(browser.visible("#player .node[data-node^=broker]")) == 12
    assert not collisions(".node rect")
    value = "<b>settlement-writer-of-the-payments-0#0"
    browser.enter("#lookup-query", value)
    assert browser.visible("#lookup code") == [value]
