#!/usr/bin/env python3
"""Prints forty comments and ten functions of the C++ sources, chosen at random, for a reviewer.

usage: cmake/sample_code.py SEED

A reader who has not seen the code should understand at least 47 of them at the first reading.
"""

import pathlib
import random
import re
import sys

from style import read_tree

COMMENT = re.compile(r"^(?: *//.*\n)+|^.*\S  +// (?!namespace).*\n", re.M)
FUNCTION = re.compile(r"^(?://.*\n)*\w.*\(.*\n(?:(?: .*)?\n){5,}}\n", re.M)


def print_sample(generator, sources, pattern, count, context_lines):
    matches = [(path, found) for path, text in sources.items() for found in pattern.finditer(text)]

    for path, found in generator.sample(matches, count):
        before = found.string[: found.start()].splitlines()
        after = found.string[found.end() :].splitlines()

        print(f"\n=== {path}:{len(before) + 1}")
        lines = ["  " + line for line in before[max(len(before) - context_lines, 0) :]]
        lines += ["> " + line for line in found[0].splitlines()]
        lines += ["  " + line for line in after[:context_lines]]
        print("\n".join(lines))


def main(seed):
    tree = read_tree(pathlib.Path(__file__).resolve().parent.parent)
    sources = {path: text for path, text in tree.items() if path.endswith((".h", ".cc"))}

    generator = random.Random(seed)
    print_sample(generator, sources, COMMENT, 40, context_lines=5)
    print_sample(generator, sources, FUNCTION, 10, context_lines=0)


if __name__ == "__main__":
    if len(sys.argv) != 2 or not sys.argv[1].isdigit():
        sys.exit(__doc__)
    main(int(sys.argv[1]))
