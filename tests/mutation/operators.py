"""Finds the mechanical mutations of a source file. This module relies on the layout that
clang-format gives, and parses no C++.

A mutant wraps a piece of code in a switch of sites.h. So mutants nest, all of them fit into one
program, and each line keeps its number.
"""

import collections
import hashlib
import re
from dataclasses import dataclass

TEXTS = re.compile(r"""//.*|R"\((?s:.*?)\)"|"(?:\\.|[^"\\])*"|(?<!\w)'(?:\\.|[^'\\])'""")
CONDITION = re.compile(r"^ +(?:\} )?(?:else )?if \(", re.M)
FLAG = re.compile(r"^ +const bool \w+ =\s", re.M)
DECLARATION = re.compile(r"\s*[\w:<>,*& ]+ (\w+) =\s")
KNOWN_BUG = re.compile(r"\bif \((?=bug\()")
LEAVES = re.compile(r"\s*(return|continue|break)\b")
# A call, an assignment or a count that begins a line, after a whole statement or a brace.
STATEMENT = re.compile(
    r"[;{}]\s*\n +(?=TRY\(|(?:\+\+|--)\w|[a-z_*][\w.:>\[\]()*-]*(?:\(| [-+|&]?=\s))"
)
SYNC = re.compile(r"[\w.>-]+(?:\.|->)sync(?:_dir)?\((?=[^;]*deadline)")
COMPARISON = re.compile(r"(?<= )([<>])(=?)(?=\s)")
# What only watches the program, or only saves time, and what belongs to a known bug.
NO_LOGIC = re.compile(
    r"\b(bug|ENSURE|static_assert|reachable|emit|emit_event|caused_by|reserve|shrink_to_fit|"
    r"maybe_yield|check_invariants)\(|meters|buggify|constexpr"
)
SWITCH = "::faultline::mutation::"


@dataclass(frozen=True)
class Mutant:
    name: str  # It stays the same while other code changes.
    path: str
    line: int
    operator: str  # guard, false, true, boundary, dropped or sync: README.md
    code: str
    begin: int  # in the text of the file
    end: int
    before: str  # the text that is put there; # stands for the mutant's number
    after: str

    def __str__(self):
        return f"{self.name}  {self.path}:{self.line}  {self.operator}: {self.code[:100]}"


def end_of(code, at, closers):
    """Returns the position of the first of `closers` outside of brackets, or of the bracket that
    ends the enclosing pair."""
    depth = 0
    for token in re.compile(r"[][(){};]").finditer(code, at):
        if depth == 0 and token[0] in closers + ")]}":
            return token.start()
        depth += (token[0] in "([{") - (token[0] in ")]}")
    return len(code)


def is_guard(code, body):
    """A guard is an `if` whose last statement leaves the function or the loop's iteration."""
    if not code.startswith(" {", body):
        return bool(LEAVES.match(code, body))
    lines = code[body + 2 : end_of(code, body + 2, "}")].split("\n")
    statements = [line for line in lines if re.match(rf"{lines[-1]}  \w", line)]
    return bool(statements and LEAVES.match(statements[-1]))


def conditions(code):
    for start in *CONDITION.finditer(code), *FLAG.finditer(code):
        is_if = start.re is CONDITION
        begin, end = start.end(), end_of(code, start.end(), ";")
        if is_if and code[end] == ";":  # The condition follows an initialiser.
            begin, end = end + 1, end_of(code, end + 1, ")")
        false = "guard" if is_if and is_guard(code, end + 1) else "false"
        if declared := DECLARATION.match(code, begin, end):
            # The declaration becomes an initialiser. Made true, it would only be a null pointer.
            yield (
                false,
                begin,
                end,
                "",
                f"; {SWITCH}force(#, false, static_cast<bool>({declared[1]}))",
            )
            continue
        for operator, value in (false, "false"), ("true", "true"):
            yield operator, begin, end, f"{SWITCH}force(#, {value}, static_cast<bool>(", "))"


def boundaries(code):
    for found in COMPARISON.finditer(code):
        begin = max(code.rfind(mark, 0, found.start()) for mark in ";{}")
        around = code[begin : end_of(code, found.end(), ";")]
        line = code[code.rfind("\n", 0, found.start()) : found.start()]
        if NO_LOGIC.search(around) or re.search(r"\s(<<|>>|<=>)\s", around) or "for (" in line:
            continue
        switch = f"{SWITCH}Boundary<'{found[1]}', {'true' if found[2] else 'false'}>{{#}}"
        yield "boundary", *found.span(), f"<< ({switch}) << /*", "*/"


def statements(code):
    for found in SYNC.finditer(code):
        end = end_of(code, found.end(), ")") + 1
        yield "sync", found.start(), end, f"({SWITCH}keeps(#) ? ", " : ::faultline::Result<>())"
    for start in STATEMENT.finditer(code):
        end = end_of(code, start.end(), ";")
        if code[end : end + 1] == ";" and not SYNC.search(code, start.end(), end):
            yield "dropped", start.end(), end + 1, f"if ({SWITCH}keeps(#)) {{ ", " }"


def mutants_of(path, text):
    code = TEXTS.sub(lambda found: re.sub(r".", " ", found[0]), text)
    for start in KNOWN_BUG.finditer(code):
        body = end_of(code, start.end(), ")") + 1
        begin, closer = (body + 2, "}") if code.startswith(" {", body) else (body, ";")
        end = end_of(code, begin, closer)
        code = code[:begin] + re.sub(r".", " ", code[begin:end]) + code[end:]

    mutants, seen = [], collections.Counter()
    for operator, begin, end, before, after in (
        *statements(code),
        *conditions(code),
        *boundaries(code),
    ):
        first, last = code.rfind("\n", 0, begin) + 1, code.index("\n", end)
        if NO_LOGIC.search(code, first, last):
            continue
        shown = text[begin:end]
        if operator == "boundary":
            shown = f"{text[first:begin]}[{shown}]{text[end:last]}"
        shown = " ".join(shown.split())

        key = f"{path} {operator} {shown}"
        seen[key] += 1
        name = hashlib.sha256(f"{key} {seen[key]}".encode()).hexdigest()[:8]
        line = text.count("\n", 0, begin) + 1
        mutants.append(Mutant(name, path, line, operator, shown, begin, end, before, after))
    return sorted(mutants, key=lambda one: (one.begin, -one.end))


def with_mutants(text, numbers):
    """`numbers` has the number of each mutant of this text, in the order of mutants_of()."""
    insertions = []
    for mutant, number in numbers.items():
        insertions.append((mutant.begin, number, mutant.before.replace("#", str(number))))
        insertions.append((mutant.end, -number, mutant.after.replace("#", str(number))))
    for at, _, inserted in sorted(insertions, reverse=True):
        text = text[:at] + inserted + text[at:]
    return text
