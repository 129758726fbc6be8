"""Confirms what a report's page says from history.jsonl and events.txt alone.

It shares no code with the program: it reads those two files as a colleague would, and computes each
figure again."""

import collections
import dataclasses
import itertools
import json
import math
import re

SIZE_MAX = 5_000_000
SECOND = 10**9
UNITS = {"ns": 1, "µs": 10**3, "us": 10**3, "ms": 10**6, "s": SECOND}
LOSS_RULES = {"lost-write": "all", "lost-acks-1": 1}


@dataclasses.dataclass
class Event:
    us: int
    stamp: str
    is_fault: bool
    text: str


@dataclasses.dataclass
class Operation:
    client: str
    invoke: dict
    end: dict

    @property
    def is_ok(self):
        return self.end.get("type") == "ok"

    @property
    def acks(self):
        return self.invoke.get("acks", "all")

    def records(self, key):
        return [tuple(record[:3]) for record in self.end.get(key) or []]

    @property
    def sent(self):
        return self.records("value") if self.invoke["f"] in ("send", "txn") else []

    @property
    def polled(self):
        return self.records("value" if self.invoke["f"] == "poll" else "polled")


def microseconds(seconds):
    """Truncates, as events.txt does."""
    return math.trunc(round(seconds * SECOND) / 1000)


class Report:
    def __init__(self, folder):
        self.page = (folder / "report.html").read_text()
        self.summary, self.diagram = (
            json.loads(self.page.split(f'id="{name}-data">')[1].split("</script>")[0])
            for name in ("summary", "diagram")
        )
        self.chain = self.summary["explanation"]["chain"]
        self.rows = [
            (row["name"], row["value"]) for row in self.summary["service"] + self.summary["covered"]
        ]
        lines = re.findall(
            r"^ *(-?\d+\.\d{6}) s  ([! ]) (.*)$", (folder / "events.txt").read_text(), re.MULTILINE
        )
        self.events = [
            Event(int(at.replace(".", "")), at, mark == "!", text) for at, mark, text in lines
        ]
        self.at = collections.defaultdict(list)
        for event in self.events:
            self.at[event.us].append(event)

        self.header, *history = map(json.loads, (folder / "history.jsonl").read_text().splitlines())
        self.is_log = bool(self.header.get("partitions"))
        self.faults = [line for line in history if line.get("process") == "nemesis"]
        self.operations = {}
        clients = dict(self.header.get("clients", []))
        for line in history:
            if not self.is_log or "op" not in line:
                continue
            if line["type"] == "invoke":
                self.operations[line["op"]] = Operation(clients.get(line["process"]), line, {})
            else:
                self.operations[line["op"]].end = line

    def row(self, name):
        return [value for label, value in self.rows if label == name]

    def lost(self, acks):
        """The acknowledged records that the final reads lack."""
        final = {
            (partition, value)
            for operation in self.operations.values()
            if operation.invoke.get("final")
            for partition, _, value in operation.polled
        }
        return [
            record
            for operation in self.operations.values()
            if operation.is_ok and operation.acks == acks
            for record in operation.sent
            if (record[0], record[2]) not in final
        ]

    def removals(self, partition):
        """Yields the event, the node, and the range of offsets, or only their number."""
        name = re.escape(partition)
        for event in self.events:
            if cut := re.match(
                rf"(\S+): cut (\d+) records? off its log of {name}, back to offset (\d+)",
                event.text,
            ):
                yield event, cut[1], int(cut[3]), int(cut[2])
            elif back := re.match(
                rf"(\S+): came back without (\d+) records? at the end of {name}\b", event.text
            ):
                yield event, back[1], None, int(back[2])


def check_headline(report):
    summary = report.summary
    rule, headline = summary["anomaly"], summary["headline"]
    figure = re.match(
        r"(?:At least )?(\d+) of (\d+) acknowledged records (?:is|are) lost", headline
    )
    if summary["verdict"] != "valid" and rule != "lost-acks-1":
        assert "acks=1" not in headline, "the headline is a tolerated loss"
    if not figure or summary["impact_as_found"]:
        return
    assert re.search("lost|unseen|deleted", rule), "the headline is not the violated rule"
    counts = (1, "all") if rule == "lost-acks-1" or summary["verdict"] == "valid" else ("all",)
    sends = [it for it in report.operations.values() if it.is_ok and it.acks in counts]
    assert int(figure[2]) == sum(len(send.sent) for send in sends)
    if rule in LOSS_RULES and not re.search("compact|retention", summary["scenario"]):
        # A record that a reader has got is not lost, unless the final read should have it too.
        lost = report.lost(LOSS_RULES[rule])
        read = {(p, value) for it in report.operations.values() for p, _, value in it.polled}
        assert sum((p, value) not in read for p, _, value in lost) <= int(figure[1]) <= len(lost)
        assert report.chain[-1]["text"].lower() == headline.lower()


def check_subject(report):
    log, summary = report.diagram["log"], report.summary
    finding = next((it for it in summary["findings"] if it["anomaly"] == summary["anomaly"]), {})
    partition = f"{finding['topic']}-{finding['partition']}" if "topic" in finding else None

    told = re.search(
        r"value \S+ of (\S+), acknowledged(?: with acks=1)? at offset (\d+) by op (\d+) \((\S+)\)",
        summary["sentence"],
    )
    if told:
        partition, offset, send = told[1], int(told[2]), report.operations[int(told[3])]
        assert send.client == told[4] and (partition, offset) in [it[:2] for it in send.sent]
        assert (log["name"], log["offsets"]) == (partition, [offset])
    if partition:
        assert log["name"] == report.diagram["logs"][0]["name"] == partition
        assert report.chain[-1]["subject"] == partition

    about = report.diagram["about"]
    assert about["name"] == (partition or report.chain[-1]["subject"])
    if log["offsets"]:
        assert log["offsets"] == [about["offset"]] and about["name"] in (log["name"], "")
    for key in ("name", "group"):
        assert about[key] in summary["sentence"] or any(
            about[key] in it.text for it in report.events
        )
    assert report.diagram["group"]["name"] == about["group"]
    assert report.diagram["transactions"]["partition"] in ("", log["name"])


def is_step_in_the_files(report, step):
    text = step["text"]
    if told := re.fullmatch(r"(\S+) .* \(op (\d+)\)", text):
        operation = report.operations[int(told[2])]
        records = operation.sent + operation.polled + operation.records("value")
        highest = re.search(r"up to offset (\d+) of (\S+?),? ", text)
        return (operation.client, operation.end["time"]) == (told[1], step["at_ns"]) and (
            not highest or (highest[2], int(highest[1])) in [it[:2] for it in records]
        )
    if step["id"].startswith("operation."):
        return step["node"] in dict(report.header.get("clients", [])).values() or not report.is_log
    if step["id"] == "records.left_out":
        return True  # See check_losses().
    if step["id"] in [finding["anomaly"] for finding in report.summary["findings"]]:
        return True

    # A line is "node: text". A fault's step may go on with what the node was doing.
    lines = [event.text.partition(": ") for event in report.at[math.trunc(step["at_ns"] / 1000)]]
    said = [node + " " + rest for node, _, rest in lines] + ["".join(line) for line in lines]
    wanted = [text]
    if shared := re.fullmatch(r"each of (.+? and \S+) (.*)", text):
        wanted = [f"{node} {shared[2]}" for node in re.split(", | and ", shared[1])]
    fits = str.startswith if step["kind"] == "fault" else str.__eq__
    return all(any(fits(one, line) for line in said) for one in wanted)


def check_chain(report):
    *steps, violation = report.chain
    times = [step["at_ns"] for step in report.chain]
    assert times == sorted(times) and violation["id"] == report.summary["anomaly"]
    for step in steps:
        assert is_step_in_the_files(report, step), step

    listed = report.page.split('<ol id="chain"')[1].split("</ol>")[0]
    shown = re.findall(r"<time[^>]*>(-?\d+\.\d+) s</time>", listed)
    assert len(shown) == len(times)
    for at, text in zip(times, shown):
        assert f"{at / SECOND:.9f}".startswith(text), (at, text)

    # No fault is a cause after the last replica has dropped the record, and all other losses.
    log = report.diagram["log"]
    losses = [step["at_ns"] // 1000 for step in steps if step.get("records_lost")]
    if losses and log["offsets"]:
        losses += [
            event.us
            for event, _, first, count in report.removals(log["name"])
            if first is None or first <= log["offsets"][0] < first + count
        ]
        losses += [
            event.us
            for event in report.events
            if (began := re.search(rf"began to lead {log['name']} at offset (\d+)", event.text))
            and int(began[1]) <= log["offsets"][0]
        ]
        for step in steps:
            assert step["kind"] != "fault" or step["at_ns"] // 1000 <= max(losses), step


def check_members(report):
    """The chain has the expulsion of the members that the finding names, and no other's id."""
    group, sentence = report.diagram["about"]["group"], report.summary["sentence"]
    pattern = rf"expelled (\S+) from group {re.escape(group)}(?: \(client (\S+)\))?$"
    clients = set(dict(report.header.get("clients", [])).values())

    def names_in(text):
        """The id of the expelled member, and its client."""
        if not (told := re.search(pattern, text)):
            return set()
        return {told[1], told[2] or next(it for it in clients if told[1].startswith(it + "-"))}

    # A sentence names its members outright, or else only in parentheses after their operations.
    words = set(re.findall(r"[\w.#-]+", re.sub(r"(op \d+) \(\S+\)", r"\1", sentence)))
    actors = set(re.findall(r"op \d+ \((\S+)\)", sentence))
    members = {it.client for it in report.operations.values() if it.invoke["f"] == "rebalance"}
    expelled = [names for event in report.events if (names := names_in(event.text))]
    named = words & clients.union(*expelled) or actors & members
    named |= {step["node"] for step in report.chain if step["id"] == "operation.hold"}
    others = set().union(*(names - clients for names in expelled if not names & named))
    for step in report.chain[:-1] if named else ():
        assert not any(member in step["text"] for member in others), step

    shown = [names_in(step["text"]) for step in report.chain]
    end = report.chain[-1]["at_ns"] // 1000
    for name in named:
        times = [it.us for it in report.events if name in names_in(it.text) and it.us < end]
        has_returned = times and any(
            (it.client, it.invoke["f"]) == (name, "rebalance")
            and times[-1] <= it.end.get("time", 0) // 1000 <= end
            for it in report.operations.values()
        )
        assert not times or has_returned or any(name in names for names in shown), name


def check_losses(report):
    """The chain of a loss stays in one partition, and counts the lost records that it lacks."""
    partition, summary = report.diagram["about"]["name"], report.summary
    steps = [step for step in report.chain if step.get("records_lost")]
    for step in steps:
        assert step["subject"] == partition and partition in step["text"].replace(",", "").split()
    if summary["anomaly"] not in LOSS_RULES or re.search("compact|retention", summary["scenario"]):
        return

    told = " ".join(step["text"] for step in report.chain[:-1])
    elsewhere = re.search(r"leaves out (\d+) lost records? of (\d+) other partition", told)
    records, partitions = map(int, elsewhere.groups()) if elsewhere else (0, 0)
    lost = report.lost(LOSS_RULES[summary["anomaly"]])
    read = {(p, value) for it in report.operations.values() for p, _, value in it.polled}
    most = [p for p, _, _ in lost if p != partition]
    least = [p for p, _, value in lost if p != partition and (p, value) not in read]
    assert len(least) <= records <= len(most) and len(set(least)) <= partitions <= len(set(most))

    # A lost record's step is the first removal of its offset. Each such step is shown or counted.
    further = re.search(r"(\d+) lost records? of \d+ further step", told)
    removed = [
        offset
        for p, offset, value in lost
        if p == partition and (p, value) not in read
        if any(
            first is not None and first <= offset < first + count
            for _, _, first, count in report.removals(partition)
        )
    ]
    counted = sum(step["records_lost"] for step in steps) + (int(further[1]) if further else 0)
    assert len(removed) <= counted <= len(lost) - len(most)


def check_panels(report):
    log = report.diagram["log"]
    if log["quorum"]:
        return
    removals = list(report.removals(log["name"]))
    for snapshot in log["snapshots"]["items"]:
        at = microseconds(snapshot["at"])
        for replica in snapshot["replicas"]:
            first, count = replica["lostFrom"], replica["lostUntil"] - replica["lostFrom"]
            # A leader's log also shrinks when its disk is full.
            if count and replica["role"] != "leader":
                assert any(
                    (event.us, node, length) == (at, replica["node"], count)
                    and begin in (first, None)
                    for event, node, begin, length in removals
                ), (snapshot["at"], replica)


def check_player(report):
    logs = {log["name"]: log for log in report.diagram["logs"]}
    end = microseconds(report.diagram["end"])
    for event in report.events:
        decided = re.match(
            r"metadata: (no broker|\S+) leads (\S+) in leader epoch (\d+), ISR: (.*?)(, ELR|$)",
            event.text,
        )
        if not decided or event.us >= end:
            continue
        known = logs[decided[2]]["leaders"]["items"]
        past = [it for it in known if microseconds(it["at"]) <= event.us]
        now = [it for it in past if microseconds(it["at"]) == event.us] + past[-1:]
        wanted = (decided[1], int(decided[3]), set(re.findall(r"broker-\d+", decided[4])))
        assert wanted in [
            (it["leader"] or "no broker", it["epoch"], set(it["isr"])) for it in now
        ], event

    told = " ".join(step["text"] for step in report.chain[:-1]) + " " + report.diagram["subject"]
    for name in set(re.findall(r"[\w.-]+-\d+", told)) & set(logs):
        assert logs[name]["replicas"], f"the player lacks the replicas of {name}"
    bare = sum(not log["replicas"] for log in logs.values())
    said = re.search(r"not the replicas of (\d+) of the (\d+) logs", str(report.diagram["omitted"]))
    assert not bare or (said and int(said[2]) == len(logs) and 0 < int(said[1]) <= bare)


def check_faults(report):
    assert not report.row("faults"), "two counts of faults"
    end = microseconds(report.diagram["end"])
    had = {(fault["f"], fault["value"]["target"], fault["time"] // 1000) for fault in report.faults}
    for fault in report.diagram["faults"]["items"]:
        begin = microseconds(fault["begin"])
        assert begin <= end, fault
        assert not report.is_log or (fault["name"], fault["target"], begin) in had, fault


def p99(samples):
    return sorted(samples)[math.ceil(len(samples) * 99 / 100) - 1]


def check_p99(text, samples):
    number, unit = re.search(r"p99 (?:delivery )?([\d.]+) (\S+?)(?:,|$)", text).groups()
    assert math.isclose(float(number) * UNITS[unit], p99(samples), rel_tol=0.011), text


def check_figures(report):
    operations = list(report.operations.values())
    (counted,) = report.row("operations")
    assert int(re.match(r"\d+", counted)[0]) == len(operations)
    for text in report.row("linearizable"):
        assert all(int(it) <= len(operations) for it in re.findall(r"(\d+) operations", text))

    over = next(event.us for event in report.events if "the workload is over" in event.text) * 1000
    sends = [it for it in operations if it.is_ok and it.sent and it.invoke["time"] < over]
    waits = [it for it in sends if it.invoke["f"] == "send" and it.acks != 0]
    for text in report.row("produce"):
        check_p99(text, [it.end["time"] - it.invoke["time"] for it in waits])

    sent_at = {(p, value): it.invoke["time"] for it in sends for p, _, value in it.sent}
    for text in report.row("reader"):
        polls = [it for it in operations if it.client == text.split()[0] and it.is_ok]
        first = {}
        for poll in sorted(polls, key=lambda it: it.end["time"]):
            for partition, offset, value in poll.polled:
                first.setdefault((partition, offset), ((partition, value), poll.end["time"]))
        delays = {key: at - sent_at[key] for key, at in reversed(first.values()) if key in sent_at}
        if delays and "p99" in text:
            check_p99(text, delays.values())


def check_throughput(report):
    (plot,) = (plot for plot in report.diagram["plots"] if plot["title"] == "Throughput")
    rows = plot["rows"]
    widths = {round(after[0] - before[0], 6) for before, after in itertools.pairwise(rows)}
    assert len(widths) == 1 and plot["unit"].startswith("records a second"), widths
    (width,) = widths
    done = [
        it
        for it in report.operations.values()
        if it.is_ok and not it.invoke.get("final") and it.end["time"] < (rows[-1][0] + width) * 1e9
    ]
    written = [len(it.sent) for it in done if it.acks != 0]
    read = [len(it.polled) for it in done if not it.sent]
    for column, counts in enumerate((written, read), 1):
        assert round(sum(row[column] for row in rows) * width) == sum(counts)
        assert max(row[column] for row in rows) >= max(counts, default=0)


def check_omissions(report):
    omitted = " ".join(report.diagram["omitted"])
    assert len(report.page.encode()) < SIZE_MAX
    shown = len(report.diagram["operations"]["items"])
    if shown < len(report.operations):
        assert f"{len(report.operations) - shown} of the {len(report.operations)} oper" in omitted
    if report.diagram["messages"]["reach"] < report.diagram["end"]:
        assert f"only the {len(report.diagram['messages']['items'])} messages" in omitted

    # The lines of the simulator and of the scenario are both marked. Only the latter have words.
    before = {
        event.us
        for event in report.events
        if event.is_fault
        and " " in event.text.split(": ")[-1]
        and event.us < report.chain[-1]["at_ns"] // 1000
        and "in the checks after" not in event.text
    }
    missing = before - {step["at_ns"] // 1000 for step in report.chain}
    said = re.search(r"The chain leaves out (\d+) of the \d+ faults", omitted)
    assert len(missing) <= (int(said[1]) if said else 0)


CHECKS_OF_CHAINS = (check_chain, check_subject, check_members, check_losses, check_omissions)
CHECKS_OF_LOGS = (check_headline, check_panels, check_player, check_figures, check_throughput)


def confirm(folder):
    """Returns the report, or fails with everything that its files contradict."""
    report, wrong = Report(folder), []
    assert report.chain or report.summary["verdict"] == "valid", "a failure without a chain"
    checks = (CHECKS_OF_CHAINS if report.chain else ()) + (CHECKS_OF_LOGS if report.is_log else ())
    for check in (check_faults, *checks):
        try:
            check(report)
        except (AssertionError, KeyError) as error:
            line = error.__traceback__.tb_next.tb_lineno
            wrong.append(f"{check.__name__}, line {line}: {error!r:.500}")
    assert not wrong, "\n".join([str(folder), *wrong])
    return report
