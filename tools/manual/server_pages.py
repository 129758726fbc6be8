"""The pages about servers: ZooKeeper's settings, requests, `health`, log events and alerts."""

import json
import re
from pathlib import Path

import yaml  # type: ignore[import-untyped]

from .command_pages import Json
from .markdown import code, page, plain, table
from .meanings import Meanings

SERVER_SOURCES = ("broker", "zookeeper", "lib", "cli/node", "cli/zookeeper")
# Events of lower levels are for debugging, and are not logged by default.
EVENT = re.compile(r'TracePoint *\w*\{\s*"([\w.]+)",\s*TraceLevel::(notice|warning|error)\b')


def zookeeper_settings_section(settings: list[Json]) -> str:
    meanings = Meanings("zookeeper_settings")
    rows = []
    for key in settings:
        default = "" if key["default"] in (None, "", -1) else json.dumps(key["default"]).strip('"')
        values = ""
        if "min" in key:
            values = f"{key['min']} to {key['max']}" if "max" in key else f"{key['min']} or more"
        rows.append([code(key["name"]), code(default), values, meanings.of(key["name"], "keys")])
    meanings.check()
    return (
        "\n## ZooKeeper settings\n\n`faultline zookeeper` takes these and the `server.N` lines "
        "from `zoo.cfg`, and from `--set`. A key may have `zookeeper.` in front. Sizes are numbers "
        f"of bytes.\n\n{table(['setting', 'default', 'values', 'meaning'], rows)}\n"
    )


def health_page(ids: list[Json]) -> str:
    problems = [
        [code(row["id"]), row["severity"], row["server"], row["meaning"]]
        for row in ids
        if row["severity"] != "risk"
    ]
    risks = [
        [code(row["id"]), row["server"], row["meaning"]] for row in ids if row["severity"] == "risk"
    ]
    return page(
        "Problems and risks of health",
        "`lib/health/ids.h`",
        "## Problems",
        "`faultline health` fails with any of these. `--json` lists them under `problems`.",
        table(["id", "severity", "server", "meaning"], problems),
        "## Risks",
        "A risk fails the command only with `--strict`. `--json` lists these under `advice`.",
        table(["id", "server", "meaning"], risks),
    )


def log_events_page(root: Path) -> str:
    events = {
        event
        for folder in SERVER_SOURCES
        for pattern in ("*.h", "*.cc")
        for file in (root / folder).rglob(pattern)
        for event in EVENT.findall(file.read_text())
    }
    meanings = Meanings("log_events")
    rows = []
    for name, level in sorted(events):
        component, _, event = name.partition(".")
        rows.append([code(name), level, meanings.of(event, component)])
    meanings.check()
    return page(
        "Log events",
        "the servers' sources",
        "These are all events of the default `--log-level`. "
        "[Monitor a cluster](../../guides/servers/monitor.md) explains the format of a line.",
        table(["event", "level", "meaning"], rows),
    )


def alerts_page(root: Path) -> str:
    file = "packaging/prometheus/alerts.yml"
    rows = []
    for group in yaml.safe_load((root / file).read_text())["groups"]:
        for rule in group["rules"]:
            condition = code(" ".join(rule["expr"].split()))
            advice = plain(re.sub(r"\{\{.*?\}\}", "...", rule["annotations"]["description"]))
            severity = rule["labels"]["severity"]
            rows.append([code(rule["alert"]), severity, condition, rule.get("for", ""), advice])
    return page("Alerts", code(file), table(["alert", "severity", "when", "for", "advice"], rows))


def requests_page(requests: list[Json]) -> str:
    rows = []
    for api in requests:
        versions = f"{api['min']} to {api['max']}"
        if api["advertised_min"] != api["min"]:
            versions += f" (advertised from {api['advertised_min']})"
        flexible = str(api["flexible_since"]) if api["flexible_since"] <= api["max"] else "never"
        rows.append([api["name"], str(api["key"]), versions, flexible])
    return page(
        "Served requests",
        "`broker/protocol/api.h`",
        table(["request", "key", "versions", "flexible from"], rows),
    )
