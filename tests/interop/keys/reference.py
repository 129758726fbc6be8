"""Reads the classes of the keys from the reference of settings, which the program generates."""

import functools
import re

from support.program import ROOT


@functools.cache
def sections():
    """Returns the keys in the first column of each section, by its title."""
    found = {}
    for section in (ROOT / "docs/reference/generated/settings.md").read_text().split("\n## ")[1:]:
        cells = re.findall(r"^\| (`.*?`) \|", section, re.MULTILINE)
        found[section.split("\n")[0]] = set(re.findall("`([^`]+)`", " ".join(cells)))
    return found


def keys_in(*titles):
    return {key for title in titles for key in sections()[title]}
