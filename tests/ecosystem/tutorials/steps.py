"""Reads the steps of a page: its commands with the output that it shows, and the files to save.

A code block without a language, or in a shell's, holds commands. If it has prompts, its other lines
are output. A block after "Save ... as `NAME`:" is a file.
"""

import re
from dataclasses import dataclass, field

PARTS = re.compile(
    r"(?:Save\s[\w\s]*as\s`(?P<file>[^`]+)`:\s+)?^```(?P<language>\w*)\n(?P<block>.*?)^```",
    re.DOTALL | re.MULTILINE,
)
SHELLS = ("", "sh", "bash", "console")


@dataclass
class Step:
    command: str
    shown: list = field(default_factory=list)

    def verdict(self):
        """Returns the first line of a result, if the page shows one."""
        return [line for line in self.shown if not line.startswith("Using ")][:1]

    def mentions(self, text):
        return any(text in line for line in (self.command, *self.shown))


def steps_of_block(block):
    has_prompts = block.startswith("$ ")
    steps = []
    for line in filter(str.strip, re.sub(r"\\\n\s*", "", block).splitlines()):
        if line.startswith("$ ") or not has_prompts:
            steps.append(Step(re.sub(r"^\$ |\s{2,}# .*", "", line)))
        elif line.strip() != "...":
            steps[-1].shown.append(line)
    return steps


def steps_of(text):
    for part in PARTS.finditer(text):
        if part["file"]:
            yield Step(f"cat > {part['file']} <<'END_OF_FILE'\n{part['block']}END_OF_FILE")
        elif part["language"] in SHELLS:
            yield from steps_of_block(part["block"])
