"""The pages about scenarios: keys, faults, probes, findings, known bugs and profiles."""

from collections import defaultdict
from collections.abc import Iterator
from itertools import takewhile
from pathlib import Path

from .command_pages import Json, table_header
from .markdown import code, codes, page, plain, table
from .meanings import Meanings

VALUES = """\
| value | written as |
|---|---|
| duration | `"250ms"`, `"0.5s"` or `"1m30s"`. The units are ns, us, ms, s, m, h and d |
| integer | a number. A size may also be `"64KiB"`, `"1MiB"` or `"1GiB"` |
| share | `"1/200"`, `"0.5%"`, 0 or 1 |
| range | one value, or `[lowest, highest]`, from which each use samples a value |"""

# These tables have the same keys as another one, or some of them.
SHARED_KEYS = {"chaos.NAME": "fault[]", "pipeline[]": "group[]", "share_group[]": "group[]"}
# These have the keys of a program that are not specific to a role.
SERVER_PROGRAMS = ("cluster.program", "ensemble.program")

FAULT_GROUPS = {
    "any": "Processes, disks, networks and clocks",
    "server program": "Only for servers that are unmodified programs",
    "operator": "Actions of an operator, which are beyond the fault model",
    "application": "Only for applications",
}


def values_of(key: Json, has_word_table: bool) -> str:
    text = key["type"]
    if key["words"]:
        text = "the words below" if has_word_table else codes(key["words"])
    if key["path"].endswith(".kind"):
        text = "[a fault](faults.md)"
    if key["max"]:
        text += f", {key['min']} to {key['max']}" if key["min"] else f", at most {key['max']}"
    elif key["min"] not in (None, "0", '"0s"'):
        text += f", at least {key['min']}"
    if key["forever"]:
        text += ', or "forever"'
    if key["range"]:
        text += "; or a range"
    return f"list of {text}" if key["list"] and text else text


def default_of(key: Json) -> str:
    if key["required"]:
        return "required"
    # A value that means "not stated" may have no name.
    return "" if key["default"] in (None, '""', '"?"', "[]") else code(key["default"])


def key_blocks(keys: list[Json], system: str, meanings: Meanings) -> Iterator[str]:
    tables = defaultdict(list)
    for key in keys:
        path, _, name = key["path"].rpartition(".")
        if not path.startswith(SERVER_PROGRAMS):
            tables[path].append((name, key))

    for path, members in sorted(tables.items(), key=lambda table: table[0] != ""):
        sources = f"{system}/{path}", path or "top", SHARED_KEYS.get(path, "")
        rows, word_tables = [], []
        for name, key in members:
            words = f"words/{key['path']}"
            has_word_table = words in meanings.tables
            values = values_of(key, has_word_table)
            rows.append([code(name), values, default_of(key), meanings.of(name, *sources)])
            if has_word_table:
                word_rows = [[code(word), meanings.of(word, words)] for word in key["words"]]
                word_tables.append(table([code(name), "meaning"], word_rows))
        yield f"### {table_header(path)}"
        yield table(["key", "values", "default", "meaning"], rows)
        yield from word_tables


def scenario_keys_page(systems: list[Json]) -> str:
    meanings = Meanings("scenario_keys")
    common = [key for key in systems[0]["keys"] if all(key in each["keys"] for each in systems)]
    blocks = ["## Every system", *key_blocks(common, "", meanings)]
    described = list(common)
    for system in systems:
        own = [key for key in system["keys"] if key not in described]
        described += [key for key in own if key["path"].startswith("program[]")]
        blocks += [f'## `system = "{system["name"]}"`', meanings.of(system["name"], "systems")]
        blocks += key_blocks(own, system["name"], meanings)
    meanings.check()
    return page(
        "Scenario keys",
        "the declarations that also read the files",
        "[Write a scenario](../../guides/testing/scenarios.md) is the guide. The defaults are "
        'those of `like = "faultline"`.',
        VALUES,
        *blocks,
    )


def step_key(key: Json) -> str:
    default = default_of(key)
    words = f" ({codes(key['words'])})" if key["words"] else ""
    if default.startswith("`"):
        return code(f"{key['path']} = {key['default']}") + words
    return (f"**{code(key['path'])}**" if default else code(key["path"])) + words


def step_kinds_page(common: list[Json], systems: list[Json]) -> str:
    groups = {"Every system": common}
    groups |= {f'`system = "{one["name"]}"`': one["steps"] for one in systems if one["steps"]}
    blocks = []
    for title, kinds in groups.items():
        rows = [
            [code(kind["name"]), ", ".join(map(step_key, kind["keys"])), kind["meaning"]]
            for kind in kinds
        ]
        blocks += [f"## {title}", table(["do", "keys and defaults", "what it does"], rows)]
    return page(
        "Kinds of steps",
        "the declarations that also read the steps",
        "[Steps](../steps.md) has their common rules. [Each fault](faults.md) is a step too. "
        "Keys in bold are required.",
        *blocks,
    )


def faults_page(faults: list[Json]) -> str:
    blocks = []
    for group, title in FAULT_GROUPS.items():
        rows = [
            [
                code(fault["name"]),
                plain(fault["what"]),
                codes(
                    f"{key} = {value}" if value else key
                    for key, value in fault["parameters"].items()
                ),
            ]
            for fault in faults
            if fault["group"] == group
        ]
        blocks += [f"## {title}", table(["kind", "what happens", "keys and defaults"], rows)]
    return page(
        "Faults",
        "`harness/faults/fault_kind.cc`",
        "[Inject faults](../../guides/testing/faults.md) is the guide, and "
        "[the scenario keys](scenario-keys.md) explain each key.",
        *blocks,
    )


def findings_page(findings: list[Json]) -> str:
    by_checker = defaultdict(list)
    for rule in findings:
        by_checker[rule["checker"]].append(rule)
    blocks = []
    for checker, rules in by_checker.items():
        rows = [
            [code(rule["name"]), rule["severity"], plain(rule["promise"]), plain(rule["source"])]
            for rule in rules
        ]
        looks_inside = all(rule["needs_simulator"] for rule in rules)
        blocks += [
            f"## Checker: {checker}",
            "These rules look into the servers, so only the simulator checks them."
            if looks_inside
            else "",
            table(["finding", "kind", "the rule that it breaks", "source"], rows),
        ]
    return page(
        "Findings",
        "the rules that the checkers register",
        "[Verdicts](../../concepts/verdicts.md) says which findings fail a run.",
        *blocks,
    )


def catalog_blocks(systems: list[Json], part: str, columns: dict[str, str]) -> Iterator[str]:
    for system in systems:
        if system[part]:
            rows = [
                [code(entry["name"]), *(plain(entry[field]) for field in columns)]
                for entry in system[part]
            ]
            yield f"## {system['name']}"
            yield table(["name", *columns.values()], rows)


def known_bugs_page(systems: list[Json]) -> str:
    return page(
        "Known bugs",
        "each system's catalog",
        "`faultline run FILE --bug NAME` switches a known bug on. Only a simulated server can "
        "have one.",
        *catalog_blocks(systems, "bugs", {"mistake": "the mistake", "rule": "the correct rule"}),
    )


def probes_page(systems: list[Json]) -> str:
    return page(
        "Probes",
        "each system's catalog",
        "A fault with `when = NAME` waits until a node reaches that probe.",
        *catalog_blocks(systems, "probes", {"meaning": "meaning"}),
    )


def profiles_page(root: Path) -> str:
    blocks = []
    for folder in sorted((root / "scenarios").glob("**/hunt")):
        rows = []
        for file in sorted(folder.rglob("*.toml")):
            opening = takewhile(lambda line: line.startswith("# "), file.read_text().splitlines())
            rows.append([code(file.stem), plain(" ".join(line[2:] for line in opening))])
        blocks += [f"## `{folder.relative_to(root)}`", table(["profile", "what it tests"], rows)]
    return page(
        "Profiles of the hunt",
        "the opening comments of their files",
        "`faultline hunt --focus NAME` searches with one profile, and "
        "`faultline hunt list profiles` prints their names.",
        *blocks,
    )


def assess_page(assess: Json) -> str:
    def settings(rows: list[Json]) -> str:
        cells = [
            [row["scope"], code(row["name"]), codes(row["librdkafka"].split())] for row in rows
        ]
        return table(["of", "setting", "other names in librdkafka"], cells)

    faults = [[code(fault["name"]), fault["title"]] for fault in assess["faults"]]
    return page(
        "Faults and settings of assess",
        "`harness/systems/broker/assess`",
        "## The standard faults",
        table(["name", "fault"], faults),
        "## Settings that the runs simulate",
        settings(assess["simulated"]),
        "## Settings that only get warnings",
        settings(assess["warned"]),
    )


def operations_page(exemptions: list[Json]) -> str:
    rows = [[row["server"], code(row["key"]), row["values"], row["reason"]] for row in exemptions]
    return page(
        "Settings that the simulated operator leaves alone",
        "`harness/systems/operations`",
        "[The scenario keys](scenario-keys.md#system--operations) list the operator's procedures, "
        "mistakes and commands. `change_setting` never writes the values below, because they "
        "weaken a guarantee by design, or have no effect in the simulator. A test fails if any "
        "other setting gets no wrong value.",
        table(["server", "setting", "values", "reason"], rows),
    )


def like_page(differences: list[Json]) -> str:
    rows = [
        [
            code(row["id"]),
            plain(row["text"]),
            row["kafka_3"],
            row["kafka_4"],
            plain(row["when"]),
            plain(f"run: {row['shown_by']}" if row["shown_by"] else f"read: {row['source']}"),
        ]
        for row in differences
    ]
    return page(
        "What `like` imitates",
        "`harness/systems/kafka/spec/difference_table.cc`",
        "These are the known differences between Faultline's broker and Apache Kafka. With "
        '`like = "kafka-4"` or `"kafka-3"`, each is treated in one of four ways:',
        "- *imitated*: the simulated broker or client behaves like Kafka.\n"
        "- *named*: the result names the difference if the scenario can meet it.\n"
        "- *harmless*: no result of Faultline's own workloads depends on it.\n"
        "- *absent*: that release of Kafka behaves like our broker, or lacks the feature.",
        "The last column says whether a test has shown the difference on a running Kafka 4.4, or "
        "in which of its classes it was read.",
        table(["id", "difference", "kafka-3", "kafka-4", "when, or why", "evidence"], rows),
    )
