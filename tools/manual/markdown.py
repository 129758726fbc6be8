"""Writes the parts of a generated page."""

import re
from collections.abc import Iterable, Sequence


def code(text: str) -> str:
    return f"`{text}`" if text else ""


def codes(texts: Iterable[str]) -> str:
    return ", ".join(map(code, texts))


def plain(text: str) -> str:
    """Keeps a sentence of the program as it is, except that what it has in backquotes is code."""
    parts = re.split(r"(`[^`\n]*`)", text)
    parts[::2] = [
        re.sub(r"[\\*\[]|\b_|_\b", r"\\\g<0>", part).replace("<", "&lt;") for part in parts[::2]
    ]
    return "".join(parts)


def table(header: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Leaves out a column that is empty in all rows."""
    lines = [header, *rows]
    used = [i for i in range(len(header)) if any(row[i] for row in lines[1:])]
    cells = [[row[i].replace("|", "\\|").replace("\n", "<br>") for i in used] for row in lines]
    first, *others = ("| " + " | ".join(row) + " |" for row in cells)
    return "\n".join([first, "|" + "---|" * len(used), *others])


def page(title: str, source: str, *blocks: str) -> str:
    note = f"`./dev docs --write` generates this page from {source}."
    return "\n\n".join([f"# {title}", note, *filter(None, blocks)]) + "\n"
