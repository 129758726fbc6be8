"""Tests the step `new-code` of .ci/run in a clone, whose first commit stands for the release."""

import pytest

from ci.test_compilation import Clone

pytestmark = [pytest.mark.ci, pytest.mark.compiles]

LINT = "lint", "--only", "new"
GO = 'package main\n\nimport "fmt"\n\nfunc main() { fmt.Printf("%s", "text") }\n'
JAVA = "class Planted { java.util.List<String> all; }\n"
JAVASCRIPT = "/** @param {number} count */\nexport const twice = count => 2 * count;\n"
CPP = '#include <catch2/catch.hpp>\nTEST_CASE("planted") { int* none = nullptr; CHECK(!none); }\n'
# Each path has a clean text, the change that breaks it, and a word of the finding.
PLANTED = {
    "tools/planted.py": ("def one() -> int:\n    return 1\n", (" -> int", ""), "no-untyped-def"),
    "tests/cli/planted.py": ("def one(items=()):\n    return items\n", ("()", "[]"), "B006"),
    "tests/unit/lib/base/planted_test.cc": (CPP, ("nullptr", "0"), "modernize-use-nullptr"),
    "lib/base/planted.h": ("inline int one() { return 1; }\n", ("inline ", ""), "in-headers"),
    "examples/planted/typed.mjs": (JAVASCRIPT, ("number", "string"), "TS2363"),
    "tests/cli/planted.mjs": ("export const one = 1;\n", ("export ", ""), "no-unused-vars"),
    "tests/cli/planted.go": (GO, ("%s", "%d"), "wrong type string"),
    "examples/planted/layout.go": (GO, ("func main", "func   main"), "func   main"),
    "tests/cli/Planted.java": (JAVA, ("<String>", ""), "rawtypes"),
}


@pytest.fixture
def clone(folder):
    made = Clone(folder / "clone")
    (made.root / "tools/release-commit").write_text(made.git("rev-parse", "HEAD"))
    return made


def test_each_language_fails_with_a_planted_mistake_and_passes_without_it(clone):
    (clone.root / "examples/planted").mkdir()
    for path, (text, change, _) in PLANTED.items():
        (clone.root / path).write_text(text.replace(*change))
    said = clone.dev(*LINT, status=1)
    assert [word for _, _, word in PLANTED.values() if word not in said] == []
    assert said.count("new files, FAILED") == 5

    for path, (text, _, _) in PLANTED.items():
        (clone.root / path).write_text(text)
    clone.commit()
    assert clone.dev(*LINT).count("new files, clean") == 5


def test_a_moved_or_split_file_is_not_new_but_a_copy_is(clone):
    tools = clone.root / "tools"
    (tools / "changes.py").rename(tools / "moved.py")
    kept, split = (tools / "style.py").read_text().split("def main(")
    (tools / "style.py").write_text(kept)
    (tools / "split.py").write_text(f"def main({split}")
    assert "new files," not in clone.dev(*LINT)

    (tools / "copied.py").write_text((tools / "alone.py").read_text())
    said = clone.dev(*LINT, status=1)
    assert "python: 1 new files, FAILED" in said and "copied.py" in said
