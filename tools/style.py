#!/usr/bin/env python3
"""Checks the rules of docs/internals/style.md that need no compiler. `./dev lint` runs it.

usage: tools/style.py [PATH...]     prints the findings below these paths (default: all), and exits
                                    with 1 if there are any

Each check is a function from the tree, a dictionary of path and text, to findings. Before the
script reads the repository, it tests every check against a small tree with one planted mistake, so
a check that has stopped working cannot pass silently.
"""

import ast
import collections
import os
import pathlib
import re
import subprocess
import sys
from collections.abc import Iterator

COLUMNS_MAX = 100
FOLDER_FILES_MAX = 45
# Data, and files in formats that other projects define.
NOT_CHECKED = ("checkers/corpus/", "tests/testdata/")
CHECKED = (
    ".h",
    ".cc",
    ".py",
    ".sh",
    ".md",
    ".toml",
    ".cmake",
    ".js",
    "CMakeLists.txt",
    "dev",
    ".ci/run",
    ".ci/nightly",
    ".service",
    ".fish",
    "Containerfile",
    "debian/rules",
    "debian/postinst",
    "debian/prerm",
    "debian/postrm",
    "completion/faultline",
    "completion/_faultline",
    "etc/server.properties",
    "etc/zoo.cfg",
)

# `init` reads other people's Compose files, whose tools and start-up scripts belong to no server.
# The readers of other tools' files and frameworks have to know their names for servers.
NOT_APP_CORE = "/cli/|/servers/|/project/(compose|images)|/init/task_queues"
APP_CORE = rf"(harness/programs|app(?!{NOT_APP_CORE}))/.*\.(h|cc)"
OTHER_SERVER_NAMES = {"amqp", "jet ?stream", "mysql", "mongo", "postgresql", "rabbit"}

# `./dev docs --write` makes these pages.
GENERATED = "docs/reference/generated/"
MANUAL_WORDS_MAX = 80_000

UNBREAKABLE = (
    (".md", r"^ *\|"),  # a row of a table
    (".toml", r"^ *(\S+ = \[?)?\{"),  # an inline table
    (".toml", r"""^ *(\S+ = )?("(\\.|[^"\\\n])*"|'[^'\n]*'),?$"""),  # one string
    (".toml", r"""('{3}|"{3})(?s:.*?)\1"""),  # a string of several lines
    ((".h", ".cc"), r'\bR"(\w*)\((?s:.*?)\)\1"'),  # a raw string
)

# Folders that are lists, with one file for each message or bug.
LARGE_FOLDERS = ("broker/protocol/messages", "scenarios/known-bugs")

# The table "The field's words". Words that are also ordinary English (room, member, answer, mark,
# look) are left to review.
RETIRED_WORDS = {
    "trials?": "run, test",
    "exhibits?|museum": "known bug",
    "chronicles?|happenings": "event log, event",
    "testimony|harvests?|breach(es)?": "run record, run result, violation",
    "glances?": "snapshot",
    "hollow": "vacuous",
    "strangers?": "unauthenticated peer",
    "couriers?|parcels?|enlist(s|ed|er|ing)?|sieves?": (
        "request batcher, pending request, AddPartitionsToTxn, record filter"
    ),
    "patience": "timeout",
    "(gives?|gave|given|giving) way": "yield",
    "stood still": "was paused",
    "controllers apart": "dedicated controllers",
    "judg(e|es|ed|ing|ements?)": "check, verdict",
    "harm(s|ed)?": "impact, affected",
    "story|stories": "trace, timeline, explanation",
    "survey(s|ed)?": "final checks, inspection",
    "owe[sd]?": "expected, required",
    "strikes?|struck": "inject, hit",
    "calm": "fault-free, stable",
    "mend(s|ed|ing)?": "fix, repair",
    "surprises?": "unexpected error",
    "trouble[sd]?": "failure reason",
    "shortfalls?": "liveness failure",
    "deeds?": "action",
    "remedy|remedies": "fix",
    "surroundings": "dependencies",
    "twins?": "fixed version, faulty version",
    "aim(s|ed|ing)?": "inject, target",
    "http peers?": "mock server",
    "report pages?|pages? of a failure": "report",
}
# Files that name old words on purpose, and which words.
LEGITIMATE_USES = {
    "tools/style.py": ".*",
    "docs/internals/style.md": ".*",
    # The name of a random stream. Another name would change the run of every seed.
    "harness/systems/kafka/spec/sampling.cc": "controllers apart",
    "harness/systems/kafka/workloads/final_checks.cc": "survey",
    "scenarios/hunt/damage.toml": "mend",
}

# Functions that only the compiler, a library or the patch of the mutants calls.
CALLED_FROM_OUTSIDE = (
    "await_ready",
    "await_suspend",
    "await_resume",
    "from_json",
    "showValue",
    "mutant",
    "total_queue_history",
)


def lines_of(text):
    return enumerate(text.splitlines(), 1)


def prose_of(text):
    """The lines of a document, without its code blocks: those show real output, and the files of
    users."""
    in_block = False
    for number, line in lines_of(text):
        if line.lstrip().startswith("```"):
            in_block = not in_block
        elif not in_block:
            yield number, line


def broken_fences(tree):
    """A reflow joins a fence with the text beside it. The code is then hidden as the name of a
    language, or the block swallows the prose that follows."""
    for path in (path for path in tree if path.endswith(".md")):
        opening, opened_at = "", 0
        for number, line in lines_of(tree[path]):
            found = re.search(r"`{3,}|~{3,}", line)
            if not found or not found[0].startswith(opening):
                continue

            # A fence may begin an item of a list, or stand in a quotation.
            begins_line = re.fullmatch(r"[\s>]*([-*+] +|\d+\. +)?", line[: found.start()])
            rest = line[found.end() :].rstrip()
            if not begins_line and found[0].startswith("~"):
                continue  # Compilers underline with tildes.
            if not begins_line or not re.fullmatch(r"[\w+#-]*", rest):
                yield path, number, "a code fence shares its line with text; give it its own"
            elif opening and rest:
                yield path, opened_at, f"this code block is not closed before line {number}"
                opened_at = number
                continue
            if found[0] not in rest:
                opening, opened_at = "" if opening else found[0], number
        if opening:
            yield path, opened_at, "this code block is never closed"


def unbreakable_lines(path, text):
    """The numbers of the lines in which a line break is not allowed, or would change data."""
    if path.endswith(".py"):
        nodes = list(ast.walk(ast.parse(text)))
        docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
        lines = text.encode().splitlines()
        for node in nodes:
            if isinstance(node, ast.Constant | ast.JoinedStr) and node not in docstrings:
                opens_block = re.match(
                    rb"\w*('{3}|\"{3})", lines[node.lineno - 1][node.col_offset :]
                )
                if opens_block and node.end_lineno > node.lineno:
                    yield from range(node.lineno, node.end_lineno + 1)
    for endings, pattern in UNBREAKABLE:
        for found in re.finditer(pattern, text, re.M) if path.endswith(endings) else ():
            first = text.count("\n", 0, found.start()) + 1
            yield from range(first, first + found[0].count("\n") + 1)


def long_lines(tree):
    for path, text in tree.items():
        lines = prose_of(text) if path.endswith(".md") else lines_of(text)
        widths = {number: len(line) for number, line in lines if len(line) > COLUMNS_MAX}
        if widths and not path.startswith(GENERATED):
            for number in widths.keys() - unbreakable_lines(path, text):
                yield (
                    path,
                    number,
                    f"the line has {widths[number]} columns; the limit is {COLUMNS_MAX}",
                )


def retired_words(tree):
    pattern = re.compile(r"\b(?:" + "|".join(RETIRED_WORDS) + r")\b")
    for path, text in tree.items():
        # The words inside identifiers and file names count too.
        words = re.sub(r"_|(?<=[a-z])(?=[A-Z])", " ", path + "\n" + text).lower()
        for found in pattern.finditer(words):
            if re.fullmatch(LEGITIMATE_USES.get(path, ""), found[0]):
                continue
            better = next(new for old, new in RETIRED_WORDS.items() if re.fullmatch(old, found[0]))
            yield (
                path,
                max(words.count("\n", 0, found.start()), 1),
                f"'{found[0]}' is a retired word; write: {better}",
            )


def missing_introductions(tree):
    """A header introduces its source, and the titles of tests introduce their file."""
    for path, text in tree.items():
        has_header = path.endswith(".cc") and path.removesuffix(".cc") + ".h" in tree
        if (
            path.endswith((".h", ".cc"))
            and not has_header
            and not path.endswith("_test.cc")
            and not text.startswith("//")
        ):
            yield path, 1, "the file does not open with a comment that says what it is for"


def crowded_folders(tree):
    for folder, count in collections.Counter(map(os.path.dirname, tree)).items():
        if count > FOLDER_FILES_MAX and folder not in LARGE_FOLDERS:
            yield folder, 1, f"the folder has {count} files; give it subfolders"


def types_defined_twice(tree):
    """The linker keeps one destructor for two such types, and the program crashes at random."""
    first = {}
    for path in (path for path in tree if path.endswith((".h", ".cc"))):
        namespaces = []
        for number, line in enumerate(tree[path].splitlines(), 1):
            if opened := re.fullmatch(r"namespace ([\w:]*) ?\{", line):
                namespaces.append(opened[1] or path)
            elif line.startswith("}  // namespace"):
                del namespaces[-1:]
            elif namespaces and (found := re.match(r"(?:struct|class) ([A-Z]\w*) [^;=]*\{", line)):
                name = "::".join([*namespaces, found[1]])
                if first.setdefault(name, path) != path:
                    yield path, number, f"{first[name]} also defines {name}"


def unused_functions(tree):
    """Finds functions of headers whose name occurs nowhere but in their declaration and their
    definition."""
    not_code = re.compile(r'//.*|"(?:\\.|[^"\\\n])*"')
    code = {
        path: not_code.sub("", text) for path, text in tree.items() if path.endswith((".h", ".cc"))
    }
    signature = re.compile(
        r"^( *)(?!return|else|using)\w[\w:<>,*& ]*[\w>*&] (?:\w+::)*([a-z]\w*)\((?!.*\boverride\b)",
        re.M,
    )
    uses = collections.Counter(name for text in code.values() for name in re.findall(r"\w+", text))
    declared = {}
    for path, text in code.items():
        for found in signature.finditer(text):
            indent, name = found.groups()
            # Deeper in a file, `Type name(...)` is a variable.
            if len(indent) <= (2 if path.endswith(".h") else 0):
                uses[name] -= 1
                if path.endswith(".h"):
                    declared[name] = path, text.count("\n", 0, found.start()) + 1
    for name, (path, number) in declared.items():
        if (
            uses[name] == 0
            and name not in CALLED_FROM_OUTSIDE
            and not path.startswith("cmake/precompiled/")
        ):
            yield path, number, f"{name}() is never called"


def servers_in_core(tree):
    """What `app` knows of a server belongs to that server's folder. A comment may name one."""
    folders = {path.split("/")[2] for path in tree if re.match(r"app/servers/.+/", path)}
    names = "|".join(sorted(folders - {"http", "tcp"} | OTHER_SERVER_NAMES)).replace("-", ".")
    for path, text in tree.items():
        if not re.fullmatch(APP_CORE, path):
            continue
        for number, line in enumerate(text.splitlines(), 1):
            code = re.sub(r"(^|\s)//.*", "", line)
            words = re.sub(r"_|(?<=[a-z])(?=[A-Z])", " ", code).lower()
            if found := re.search(rf"\b({names})\b", words):
                yield path, number, f"'{found[0]}' is a server; put this into its ServerKind"


def anchors_of(text):
    headings = (
        line.lstrip("#").strip().lower() for _, line in prose_of(text) if line.startswith("#")
    )
    return {re.sub(r"[^\w -]", "", heading).replace(" ", "-") for heading in headings}


def broken_references(tree):
    """Checks the links of documents, and the paths from the root of the tree that documents and
    comments name.
    A path with NAME in it is a pattern."""
    known = {str(place) for path in tree for place in (path, *pathlib.PurePath(path).parents)}
    tops = "|".join(sorted({re.escape(path.split("/")[0]) for path in tree if "/" in path}))
    # In a document a path is set as code. In a comment it is recognised by its ending.
    in_document = re.compile(rf"`((?:{tops})/[\w./-]*)(?::\d+)?`")
    in_comment = re.compile(rf"(?<![\w./-])((?:{tops})/[\w./-]+\.(?:h|cc|md|py|toml|cmake))\b")
    for path, text in tree.items():
        is_document = path.endswith(".md")
        for number, line in prose_of(text) if is_document else lines_of(text):
            comment = re.search(r"(?:^|\s)(?://|# ).*", line)
            for named in (
                in_document.findall(line)
                if is_document
                else in_comment.findall(comment[0])
                if comment
                else ()
            ):
                places = (
                    named,
                    named + ".h",
                    named + ".cc",
                    os.path.join(os.path.dirname(path), named),
                )
                if "NAME" not in named and not any(
                    os.path.normpath(place) in known for place in places
                ):
                    yield path, number, f"{named} does not exist"
            for link, anchor in (
                re.findall(r"\]\(([^):#\s]*)(?:#([^)\s]*))?\)", line) if is_document else ()
            ):
                target = (
                    os.path.normpath(os.path.join(os.path.dirname(path), link)) if link else path
                )
                if target not in known:
                    yield path, number, f"the link to {link} is broken"
                elif anchor and target.endswith(".md") and anchor not in anchors_of(tree[target]):
                    yield path, number, f"{target} has no heading #{anchor}"


def broken_manual_paths(tree: dict[str, str]) -> Iterator[tuple[str, int, str]]:
    """Checks the pages and headings that the program prints, and that comments and scripts name."""
    for path, text in tree.items():
        if path.endswith(".md") or path.startswith(("tools/style.py", "tests/compatibility/")):
            continue
        # A long message is several string literals.
        joined = re.sub(r'"(\s*\n\s*)"(?=\S)', "", text)
        for page, anchor in set(re.findall(r"\b(docs/[\w/-]+\.md)(?:#([\w-]+))?", joined)):
            number = text.count("\n", 0, max(text.find(page), 0)) + 1
            if page not in tree:
                yield path, number, f"the manual has no {page}"
            elif anchor and anchor not in anchors_of(tree[page]):
                yield path, number, f"{page} has no heading #{anchor}"


def long_manual(tree: dict[str, str]) -> Iterator[tuple[str, int, str]]:
    """Counts as `wc -w` does, with tables and code blocks."""
    written = (path for path in tree if path.startswith("docs/") and not path.startswith(GENERATED))
    words = sum(len(tree[path].split()) for path in written)
    if words > MANUAL_WORDS_MAX:
        yield "docs", 1, f"the written pages have {words} words; the limit is {MANUAL_WORDS_MAX}"


CHECKS = (
    long_lines,
    retired_words,
    missing_introductions,
    crowded_folders,
    types_defined_twice,
    unused_functions,
    servers_in_core,
    broken_references,
    broken_manual_paths,
    broken_fences,
    long_manual,
)


def self_test():
    long = "x" * COLUMNS_MAX
    clean = {
        "lib/a.py": f"a = '''\n {long}'''",
        "lib/a.toml": f"a = {{ {long} = 1 }}\nb = '{long}'",
        "lib/a_test.cc": f'auto a = R"(\n{long})";',
        GENERATED + "a.md": "a " * MANUAL_WORDS_MAX,
        "docs/fences.md": "1. a\n   ```c++\n   a ~~~\n   ```\n````\n```sh\n````\n~~~\n```\n~~~\n",
        "app/servers/nats/a.cc": "// A.\nint nats;",
        "app/a.cc": "// NATS.\nint gnats;  // Of NATS.",
        "lib/a.h": "// See docs/a.md.\nint used();\nclass A {\n  int industrial() const;\n};\n",
        "lib/a.cc": (
            "int used() { return A().industrial(); }\n"
            "int A::industrial() const { return used(); }\n"
        ),
        "docs/a.md": (
            f"# A b\n[here](#a-b), [there](../lib/a.h), `lib/a`\n|{'x' * 200}|\n```\n"
            f"`lib/b.h` {'x' * 200}\n```\n"
        ),
    }
    mistakes = [
        (long_lines, {"lib/b.py": f"'''A docstring.\n{long}'''"}),
        (long_lines, {"lib/b.toml": f"b = ['{long}', 'b']"}),
        (long_lines, {"lib/b_test.cc": f'auto b = R"(\n)";\nint {long};'}),
        (long_lines, {"docs/b.md": "x" * (COLUMNS_MAX + 1)}),
        (retired_words, {"lib/b.cc": "// B.\nstruct DiskPatience;"}),
        (retired_words, {"lib/b.cc": "// B.\nauto b = give_way;"}),
        (missing_introductions, {"lib/b.cc": "int b;"}),
        (crowded_folders, {f"docs/{i}.md": "" for i in range(FOLDER_FILES_MAX)}),
        (
            types_defined_twice,
            {f"lib/{name}.h": "// B.\nnamespace n {\nstruct B {};" for name in "bc"},
        ),
        (
            unused_functions,
            {
                "lib/b.h": "// Call unused().\nint unused();",
                "lib/b.cc": "int unused() { return 0; }",
            },
        ),
        (servers_in_core, {"app/check/b.cc": "// B.\nbool is_nats;"}),
        (servers_in_core, {"harness/programs/b.cc": '// B.\nauto b = "amqp://b";'}),
        (broken_references, {"docs/b.md": "[b](c.md)"}),
        (broken_references, {"docs/b.md": "[b](a.md#c)"}),
        (broken_references, {"docs/b.md": "`lib/b.h`"}),
        (broken_references, {"lib/b.cc": "// See lib/b.h."}),
        (broken_manual_paths, {"lib/b.cc": '// B.\nauto b = "See docs/"\n  "b.md";'}),
        (broken_manual_paths, {"lib/b.cc": '// B.\nauto b = "See docs/a.md#c";'}),
        (long_manual, {"docs/b.md": "b\n" * MANUAL_WORDS_MAX}),
        (broken_fences, {"docs/b.md": "   ``` ./dev build\n   ```"}),
        (broken_fences, {"docs/b.md": "```cpp int b;\n```"}),
        (broken_fences, {"docs/b.md": "~~~sh make all\n~~~"}),
        (broken_fences, {"docs/b.md": "```\nmake ```"}),
        (broken_fences, {"docs/b.md": "```\nmake\n``` Then test it."}),
        (broken_fences, {"docs/b.md": "Build it: ```\nmake\n```"}),
        (broken_fences, {"docs/b.md": "``` make ```"}),
        (broken_fences, {"docs/b.md": "```\nmake"}),
        (broken_fences, {"docs/b.md": "```sh\nmake\n\n```sh\nmake\n```"}),
    ]
    for expected, files in [(None, {}), *mistakes]:
        alarmed = [check for check in CHECKS for _ in check(clean | files)]
        assert alarmed == ([expected] if expected else []), (
            f"self-test: {list(files)[:2]} alarms {alarmed}"
        )


def read_tree(root):
    """Files that are not checked have an empty text: documents may still refer to them."""
    paths = subprocess.check_output(["git", "-C", root, "ls-files", "-z"], text=True).split("\0")
    return {
        path: (root / path).read_text()
        if path.endswith(".md") or (path.endswith(CHECKED) and not path.startswith(NOT_CHECKED))
        else ""
        for path in paths
        if (root / path).is_file()
    }


def main(wanted):
    self_test()
    tree = read_tree(pathlib.Path(__file__).resolve().parent.parent)
    findings = sorted(
        finding
        for check in CHECKS
        for finding in check(tree)
        if finding[0].startswith(tuple(wanted) or "")
        and (check is broken_fences or not (finding[0] + "/").startswith(NOT_CHECKED))
    )
    for path, number, message in findings:
        print(f"{path}:{number}: {message}")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
