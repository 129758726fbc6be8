"""Finds the mechanical mutations of a source file. This module relies on the layout that
clang-format gives, and parses no C++.

A mutant keeps the numbers of all lines, and changes nothing while it is off.
"""

import hashlib
import re
from dataclasses import dataclass

CONDITION = re.compile(r"^ +(?:\} else )?if \(", re.M)
FLAG = re.compile(r"^ +const bool \w+ =\s", re.M)
RETURN = re.compile(r"^ +return (?=.* [<>]=? .*;$)", re.M)
# A call, an assignment or a count, on a line of its own, after a whole statement or an opening
# brace.
STATEMENT = re.compile(
    r"[;{}](?: *//.*)?\n(?: *(?://.*)?\n"
    r")* +((?:TRY\(|(?:\+\+|--)\w|[a-z_*][\w.:>\[\]()*-]*(?:\(| [-+|&]?= )).*;)(?= *(?://.*)?\n"
    r"(?! *else))"
)
COMPARISON = re.compile(r" ([<>]=?)\s")
OFF_BY_ONE = {"<": "<=", "<=": "<", ">": ">=", ">=": ">"}
# What only watches the program, or only saves time, and what belongs to a known bug.
NO_LOGIC = re.compile(
    r"\b(bug|ENSURE|static_assert|reachable|emit|reserve|shrink_to_fit|maybe_yield)\(|meters|"
    r"buggify"
)


@dataclass(frozen=True)
class Mutant:
    path: str
    line: int
    operator: str  # negated, true, dropped, or as "< to <="
    begin: int  # in the text of the file
    end: int
    original: str
    pattern: str  # of the new text; SWITCH stands for the switch

    @property
    def name(self):
        """It stays the same when other lines of the file change. Equal statements of one file share
        it."""
        return hashlib.sha256(f"{self.path} {self.operator} {self.code}".encode()).hexdigest()[:8]

    @property
    def code(self):
        return " ".join(self.original.split())

    def text(self):
        return self.pattern.replace("SWITCH", f'faultline::mutant("{self.name}")')


def end_of(text, at, closer):
    """The position of the first `closer` from `at` on that is outside of brackets, texts and
    comments."""
    depth = 0
    for token in re.compile(
        r"""//.*|"(?:\\.|[^"\\])*"|(?<!\w)'(?:\\.|[^'\\])'|[][(){};]"""
    ).finditer(text, at):
        if depth == 0 and token[0] == closer:
            return token.start()
        depth += (token[0] in "([{") - (token[0] in ")]}")
    return len(text)


def off_by_one(expression):
    """Yields each comparison's operator, and the expression with its neighbour in that position, on
    one line."""
    for found in COMPARISON.finditer(expression):
        changed = expression[: found.start(1)] + OFF_BY_ONE[found[1]] + expression[found.end(1) :]
        yield f"{found[1]} to {OFF_BY_ONE[found[1]]}", " ".join(changed.split())


def mutants_of(path, text):
    def mutant(operator, begin, end, pattern):
        return Mutant(
            path, text.count("\n", 0, begin) + 1, operator, begin, end, text[begin:end], pattern
        )

    found = []
    for start, closer in [(start, ")") for start in CONDITION.finditer(text)] + [
        (start, ";") for start in FLAG.finditer(text)
    ]:
        begin, end = start.end(), end_of(text, start.end(), closer)
        code = text[begin:end]
        if re.search(r";|//|\bauto\b|\bconst\b|^\S+ \w+ = ", code):
            continue  # it declares something
        found.append(mutant("negated", begin, end, f"(SWITCH != static_cast<bool>({code}))"))
        found.append(mutant("true", begin, end, f"(static_cast<bool>({code}) || SWITCH)"))
        found += [
            mutant(
                operator,
                begin,
                end,
                f"(SWITCH ? static_cast<bool>({changed}) : static_cast<bool>({code}))",
            )
            for operator, changed in off_by_one(code)
        ]
    for start in RETURN.finditer(text):
        begin, end = start.end(), end_of(text, start.end(), ";")
        if not re.search(r'[{"?]|//', text[begin:end]):
            found += [
                mutant(operator, begin, end, f"(SWITCH ? ({changed}) : ({text[begin:end]}))")
                for operator, changed in off_by_one(text[begin:end])
            ]
    at = 0
    while statement := STATEMENT.search(text, at):
        if end_of(text, statement.start(1), ";") == statement.end(1) - 1:
            found.append(
                mutant("dropped", *statement.span(1), f"if (!SWITCH) {{ {statement[1]} }}")
            )
        at = statement.end(1) - 1
    return [
        one for one in found if not NO_LOGIC.search(text[one.begin : text.index("\n", one.end)])
    ]


def with_mutants(text, mutants):
    """Requires: no two of them overlap."""
    for mutant in sorted(mutants, key=lambda one: one.begin, reverse=True):
        text = text[: mutant.begin] + mutant.text() + text[mutant.end :]
    return text
