"""Reads meanings/NAME.toml, which explains the rows of a table that has no sentences of its own.

The program decides which rows exist. A row without a meaning, and a meaning without a row, are
errors, so neither can go stale unnoticed.
"""

import tomllib
from pathlib import Path


class StaleError(Exception):
    """The reference and the program disagree."""


class Meanings:
    def __init__(self, name: str) -> None:
        self.file = Path(__file__).parent / "meanings" / f"{name}.toml"
        self.tables: dict[str, dict[str, str]] = tomllib.loads(self.file.read_text())
        self.used: set[tuple[str, str]] = set()
        self.missing: set[str] = set()

    def of(self, key: str, *tables: str) -> str:
        """Returns the meaning from the first of these tables that has the key."""
        for name in tables:
            if key in self.tables.get(name, {}):
                self.used.add((name, key))
                return " ".join(self.tables[name][key].split())
        self.missing.add(f"[{tables[0]}] lacks {key}")
        return ""

    def check(self) -> None:
        """Call this after all rows were looked up."""
        unused = [
            f"[{name}] has {key}, which the program does not"
            for name, keys in self.tables.items()
            for key in keys
            if (name, key) not in self.used
        ]
        if problems := sorted(self.missing) + unused:
            raise StaleError("\n".join(f"{self.file}: {problem}" for problem in problems))
