"""Builds the manual as a static site with search, from the Markdown of docs/, with Zensical.

The pages are copied first, because their links also lead to files outside docs/, which the site
lacks. Such a link becomes the path of its file.
"""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

from .meanings import StaleError

LINK = re.compile(r"(?<!!)\[((?:[^\[\]`]|`[^`]*`)*)\]\(([^):#\s]+)(#[^)\s]*)?\)")
FENCED = re.compile(r"(^```.*?^```$)", re.MULTILINE | re.DOTALL)
COLOUR = re.compile(r"\x1b\[[\d;]*m")
# These pages of the repository's top folder are part of the site too.
TOP_PAGES = {name: name.lower() for name in ("CHANGELOG.md", "SECURITY.md", "CONTRIBUTING.md")}

type Navigation = list[str | dict[str, str | Navigation]]

SETTINGS = """\
[project]
site_name = "Faultline"
docs_dir = "pages"
site_dir = "html"
use_directory_urls = false
extra_css = ["tables.css"]
nav = {navigation}

[project.theme]
font = false
features = ["content.code.copy", "navigation.indexes", "navigation.footer", "search.highlight"]

[project.markdown_extensions]
toc.permalink = true
toc.slugify = {{ object = "pymdownx.slugs.slugify", kwds = {{ case = "lower" }} }}
pymdownx.highlight = {{}}
pymdownx.superfences = {{}}
"""


# A key in a narrow column stays on one line.
TABLE_STYLE = ".md-typeset td:first-child code { white-space: nowrap; }\n"


def place_in_site(root: Path, path: Path) -> Path | None:
    if path.is_relative_to(root / "docs"):
        file = path / "README.md" if path.is_dir() else path
        return file.relative_to(root / "docs") if file.exists() or not path.exists() else None
    name = TOP_PAGES.get(str(path.relative_to(root)))
    return Path(name) if name else None


def page_for_site(root: Path, file: Path, place: Path) -> str:
    def relink(link: re.Match[str]) -> str:
        text, path, anchor = link.groups("")
        target = (file.parent / path).resolve()
        if found := place_in_site(root, target):
            return f"[{text}]({os.path.relpath(found, place.parent)}{anchor})"
        shown = f"`{target.relative_to(root)}`"
        return shown if text.startswith("`") and text.strip("`/") in shown else f"{text} ({shown})"

    parts = FENCED.split(file.read_text())
    # GitHub continues a numbered item at three spaces, and Python's Markdown at four.
    parts[::2] = [LINK.sub(relink, part).replace("\n   ", "\n    ") for part in parts[::2]]
    return "".join(parts)


def navigation_of(pages: Path, folder: Path) -> Navigation:
    """Lists a folder in the order in which its index links to its pages and subfolders."""
    index = folder / "README.md"
    links = LINK.findall(index.read_text()) if index.exists() else []
    linked = [(folder / path).resolve() for _, path, _ in links]

    def rank(entry: Path) -> int:
        return next((i for i, to in enumerate(linked) if to.is_relative_to(entry)), len(linked))

    entries: Navigation = [str(index.relative_to(pages))] if index.exists() else []
    for entry in sorted(sorted(folder.iterdir()), key=rank):
        if entry.is_dir() and any(entry.rglob("*.md")):
            own = entry / "README.md"
            title = own.read_text().splitlines()[0][2:] if own.exists() else entry.name.title()
            entries.append({title: navigation_of(pages, entry)})
        elif entry.suffix == ".md" and entry != index:
            entries.append(str(entry.relative_to(pages)))
    return entries


def as_toml(value: str | Navigation | dict[str, str | Navigation]) -> str:
    if isinstance(value, list):
        return f"[{', '.join(map(as_toml, value))}]"
    if isinstance(value, dict):
        return "{" + ", ".join(f"{json.dumps(k)} = {as_toml(v)}" for k, v in value.items()) + "}"
    return json.dumps(value)


def build(root: Path, folder: Path) -> Path:
    """Returns the site's first page. Raises StaleError if a link or an anchor is broken."""
    pages = folder / "pages"
    shutil.rmtree(pages, ignore_errors=True)
    shutil.copytree(root / "docs", pages)
    for file in [*(root / "docs").rglob("*.md"), *(root / name for name in TOP_PAGES)]:
        place = place_in_site(root, file)
        assert place is not None
        (pages / place).write_text(page_for_site(root, file, place))

    (pages / "tables.css").write_text(TABLE_STYLE)
    settings = folder / "zensical.toml"
    settings.write_text(SETTINGS.format(navigation=as_toml(navigation_of(pages, pages))))
    command = [
        sys.executable,
        "-m",
        "zensical",
        "build",
        "--clean",
        "--strict",
        "-f",
        str(settings),
    ]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise StaleError(COLOUR.sub("", done.stdout + done.stderr))
    return folder / "html/index.html"
