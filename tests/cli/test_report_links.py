"""Tests what lets a report travel: its address, typed times, pinned messages and the look-up of
records."""

import json
import re

import pytest

from cli.sample_pages import (  # noqa: F401
    TOPIC,
    browser,
    page,
    page_is_tidy,
    player_time,
    started_browser,
    until,
)

pytestmark = pytest.mark.ci

SHOWN = "#player-clock, #view-range, .filter summary, #diagram .lane, #pinned-text, #lookup summary"


def shown():
    return browser.visible(f"{SHOWN}, .plot")


def fragment():
    """The address follows a quick series of changes with a delay."""
    until(lambda: not browser.evaluate("address.isPending"))
    return browser.evaluate("location.hash")


def look_up(query):
    browser.enter("#lookup-query", query)
    return browser.visible("#lookup details", "element.dataset.fate")


def pin(condition):
    number = browser.evaluate(f"run.messages.items.find(it => {condition}).id")
    browser.evaluate(f"""new Promise(done => {{
        addEventListener('hashchange', () => done());
        location.hash = 'message={number}';
    }})""")
    return browser.visible("#pinned-text")[0]


def test_a_link_and_a_reload_open_the_same_moment():
    browser.open(page("loss"))
    first = shown()
    assert fragment() == ""
    browser.click("#chain li:nth-child(3)")
    browser.press("ArrowRight", holding="Shift")
    browser.click("#zoom-out")
    browser.click("#diagram", drag=-60)
    for menu, value in (("nodes", "broker-0"), ("partitions", "orders-2"), ("kinds", "faults")):
        browser.click(f"#filter-{menu} summary")
        browser.click(f"#filter-{menu} [value='{value}']")
        browser.press("Escape")
    browser.click("#diagram .message")
    browser.click(".plot", drag=200)
    look_up("writer-0#3")
    moment, link = shown(), fragment()
    assert moment != first and browser.visible("#pinned")

    browser.reload()
    assert shown() == moment
    browser.open(page("loss"), link)
    assert shown() == moment and fragment() == link
    browser.navigate(page("loss").as_uri() + "#")
    until(lambda: shown() == first)


@pytest.mark.parametrize("kind", ["loss", "history"])
def test_a_malformed_address_is_harmless(kind):
    browser.open(page(kind))
    first = shown()
    browser.open(
        page(kind),
        "#t=NaN&t=&view=%E0%A4%A&range=2&range=2&plots=1&message=-1&operation=0.5&nodes=<img>"
        "&not-kinds=x&__proto__=1&=&&",
    )
    assert shown() == first
    browser.open(page(kind), "#t=-1e300&view=1e300&range=-1e9&range=1e9&record=<img src=x>(")
    assert browser.visible("#diagram .lane") and not browser.visible("img, #lookup details")


def test_a_time_of_events_txt_can_be_typed_and_is_written_back():
    browser.open(page("loss"))
    events = page("loss").with_name("events.txt").read_text()
    times = browser.visible("#chain time")
    for number, time in enumerate(times[:-1], 1):
        assert f" {time} " in events
        browser.enter("#player-go input", time)
        assert browser.visible("#player-clock") == [time]
        assert str(number) in browser.visible("#player-event b")
        browser.click(f"#chain li:nth-child({number})")
        assert browser.visible("#player-clock") == [time]

    browser.enter("#diagram-go input", "1500 ms")
    assert player_time() == 1.5 and browser.evaluate("document.querySelector('.instant') !== null")
    for wrong in ("soon", "99"):
        browser.enter("#player-go input", wrong)
        assert player_time() == 1.5
        assert browser.visible("#player-go [role=alert]")[0].startswith("Type a time from 0.0")


def test_a_pinned_message_shows_its_records_and_can_be_copied():
    browser.open(page("group"))
    produce = pin("it.kind === 'Produce' && it.text.startsWith('request')")
    batch = r"producer id \d+, producer epoch 0, sequences? [\d–]+: writer-0#\d+"
    assert re.search(rf"{TOPIC}-\d, {batch}", produce), produce
    fetch = pin("it.kind === 'Fetch' && it.text.includes('writer-0#')")
    assert re.search(rf"{TOPIC}-\d, offsets? [\d–]+, leader epoch \d+, {batch}", fetch), fetch

    browser.click("#pinned-copy")
    until(lambda: browser.visible("#pinned-status"))
    browser.click("#lookup-query")
    browser.press("v", holding="Control")
    pasted = browser.evaluate("document.activeElement.value")
    assert "".join(pasted.split()) == "".join(fetch.split())
    browser.click("#pinned-close")
    assert not browser.visible("#pinned") and "message" not in fragment()


def test_a_long_message_is_whole_or_says_what_is_missing():
    browser.open(page("wide"))
    assert page("wide").stat().st_size < 5_000_000
    metadata = pin("it.kind === 'Metadata' && it.text.includes('partition_index')")
    assert len(set(re.findall(r"partition_index=(\d+)", metadata))) == 50
    endings = browser.evaluate("run.messages.items.map(it => describeMessage(it)[2].slice(-30))")
    assert not [ending for ending in endings if ending.endswith("…")]


def test_a_lost_record_is_followed_from_its_send_to_its_loss():
    browser.open(page("loss"))
    browser.click("#lookup-blamed")
    assert sorted(browser.visible("#lookup details", "element.dataset.fate")) == ["kept", "lost"]
    steps = {
        fate: browser.visible(f"[data-fate={fate}] [data-step]", "element.dataset.step")
        for fate in ("lost", "kept")
    }
    assert steps["lost"][:2] == ["sent", "appended"]
    assert set(steps["lost"][2:]) == {"acknowledged", "truncated", "displaced"}
    assert steps["kept"].count("replicated") == 2 and "read" in steps["kept"]

    link = "[data-step=truncated] a"
    ((time, target),) = browser.visible(link, "[element.textContent, element.hash]")
    events = page("loss").with_name("events.txt").read_text()
    assert re.search(rf"{time} .* cut \d+ records off its log of orders-1", events)
    browser.click(link)
    assert browser.visible("#player-clock") == [time]
    browser.open(page("loss"), target)
    assert browser.visible("#player-clock") == [time] and browser.visible(link)

    assert look_up("writer-0#99999") == []
    assert browser.visible("#lookup-status")[0].startswith("No client sent or read")


def test_the_look_up_agrees_with_the_history_on_every_record():
    lines = page("loss").with_name("history.jsonl").read_text().splitlines()
    sent, survivors = {}, set()
    for event in map(json.loads, lines):
        for partition, offset, value, *_ in (
            event.get("value", ()) if event.get("type") == "ok" else ()
        ):
            if event["f"] == "send":
                sent[value] = (partition, offset, event["time"])
            elif event["f"] == "poll":
                survivors.add(value)
    assert 0 < len(survivors) < len(sent)

    browser.open(page("loss"))
    queries = [[str(value), f"{it[0]}@{it[1]}"] for value, it in sent.items()]
    found = browser.evaluate(f"""{json.dumps(queries)}.map(pair => pair.map(query => {{
        const field = document.querySelector('#lookup-query');
        field.value = query;
        field.form.requestSubmit();
        return [...document.querySelectorAll('#lookup details')].map(it => [it.dataset.fate, it.textContent]);
    }}))""")
    for (value, (partition, offset, ns)), (by_value, by_offset) in zip(sent.items(), found):
        ((fate, text),) = by_value
        assert [fate, text] in by_offset and f" in {partition}: " in text
        assert fate == ("kept" if value in survivors else "lost"), text
        assert f"as the leader, at offset {offset}" in text
        time = f"{ns // 10**9}.{ns // 1000 % 10**6:06} s"
        assert re.search(rf"{time}[\w-]+got its acknowledgement, for offset {offset} ", text)


def test_a_history_has_a_look_up_and_names_its_limits():
    browser.open(page("history"))
    assert look_up("1") == ["kept", "missing"]  # The value 1, and the offset 1.
    assert "only what the clients saw" in browser.visible("#lookup-status")[0]
    browser.click("#lookup a")
    assert browser.evaluate("document.activeElement.id") == "diagram" and "t=" in fragment()


def test_the_page_says_what_the_report_leaves_out():
    text = page("history").read_text()
    text = re.sub(
        r'(id="diagram-data">.*?)}</script>', r'\1,"omitted":["38 <logs>"]}</script>', text
    )
    with open("partial.html", "w") as file:
        file.write(text.replace('{"total":3,', '{"total":9,'))
    browser.open("partial.html")
    assert browser.visible("#omitted li") == ["38 <logs>"]
    assert look_up("77") == []
    (status,) = browser.visible("#lookup-status")
    assert "lacks this record" in status and "only 3 of the run's 9 records" in status
