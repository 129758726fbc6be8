"""Makes all pages of docs/reference/generated, and compares them with those in the tree."""

import difflib
import json
from pathlib import Path

from . import command_pages, scenario_pages, server_pages
from .markdown import page, table
from .meanings import StaleError
from .metrics_page import metrics_page
from .program import output_of

FOLDER = Path("docs/reference/generated")


def generate(root: Path, program: Path) -> dict[str, str]:
    """Returns the text of each page by its file name. The program must have `app`."""

    def printed(part: str) -> str:
        return output_of(program, "reference", part)

    tables = json.loads(printed("tables"))
    pages = {
        "commands.md": command_pages.commands_page(tables["commands"]),
        "scenario-keys.md": scenario_pages.scenario_keys_page(tables["systems"]),
        "faults.md": scenario_pages.faults_page(tables["faults"]),
        "step-kinds.md": scenario_pages.step_kinds_page(tables["steps"], tables["systems"]),
        "probes.md": scenario_pages.probes_page(tables["systems"]),
        "findings.md": scenario_pages.findings_page(tables["findings"]),
        "known-bugs.md": scenario_pages.known_bugs_page(tables["systems"]),
        "profiles.md": scenario_pages.profiles_page(root),
        "like.md": scenario_pages.like_page(tables["kafka_differences"]),
        "assess.md": scenario_pages.assess_page(tables["assess"]),
        "operations.md": scenario_pages.operations_page(tables["exempt_settings"]),
        "project-keys.md": command_pages.project_keys_page(json.loads(printed("schema"))),
        "system-calls.md": printed("system-calls"),
        "settings.md": printed("settings")
        + server_pages.zookeeper_settings_section(tables["zookeeper_settings"]),
        "requests.md": server_pages.requests_page(tables["requests"]),
        "health.md": server_pages.health_page(tables["health"]),
        "log-events.md": server_pages.log_events_page(root),
        "metrics.md": metrics_page(program),
        "alerts.md": server_pages.alerts_page(root),
    }
    rows = [[f"[{text.splitlines()[0][2:]}]({name})"] for name, text in pages.items()]
    index = page("Generated reference", "the list of these pages", table(["page"], rows))
    return {"README.md": index} | pages


def write(root: Path, pages: dict[str, str]) -> None:
    folder = root / FOLDER
    folder.mkdir(parents=True, exist_ok=True)
    for file in folder.glob("*.md"):
        file.unlink()
    for name, text in pages.items():
        (folder / name).write_text(text)


def check(root: Path, pages: dict[str, str]) -> None:
    """Raises StaleError with the differences, unless the tree has exactly these pages."""
    stored = {file.name: file.read_text() for file in (root / FOLDER).glob("*.md")}
    changes = [
        line
        for name in sorted(stored.keys() | pages.keys())
        for line in difflib.unified_diff(
            stored.get(name, "").splitlines(),
            pages.get(name, "").splitlines(),
            str(FOLDER / name),
            "the program",
            n=0,
            lineterm="",
        )
    ]
    if changes:
        raise StaleError("\n".join([*changes, "The reference is stale. Run: ./dev docs --write"]))
