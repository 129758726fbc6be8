"""Tests the checks of CI that involve the compiler, each in a clone with one planted mistake."""

import os

import pytest

from support.program import copy_sources, faultline

pytestmark = pytest.mark.ci


class Clone:
    def __init__(self, root):
        self.root = root
        copy_sources(root)
        self.git("init")
        self.commit()

    def git(self, *words):
        identity = "-c", "user.name=test", "-c", "user.email=test@example.org"
        return faultline(*identity, *words, program=["git"], cwd=self.root).stdout.strip()

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--allow-empty", "--message", "test")

    def dev(self, *words, status=0, **variables):
        own = {name: text for name, text in os.environ.items() if not name.startswith("FAULTLINE")}
        environment = own | {"CCACHE_DIR": str(self.root.parent / "ccache")} | variables
        return faultline(*words, program=[self.root / "dev"], env=environment, status=status).text


def test_a_warning_fails_only_ci_which_takes_its_objects_from_a_contributors_ccache(folder):
    contributor, ci = Clone(folder / "contributor"), Clone(folder / "ci")
    for clone in (contributor, ci):
        (clone.root / "lib/base/planted.cc").write_text("void planted() { int unused; }\n")
    build = "build", "edit", "CMakeFiles/faultline_base.dir/lib/base/planted.cc.o"
    assert "unused variable" in contributor.dev(*build)

    # The object is up to date, and ninja runs no compiler.
    assert "unused variable" in contributor.dev(*build, status=1, FAULTLINE_WERROR="ON")

    log = folder / "ccache.log"
    said = ci.dev(*build, status=1, FAULTLINE_WERROR="ON", CCACHE_STATSLOG=str(log))
    assert "unused variable" in said and "cache_hit" in log.read_text()

    (ci.root / "lib/base/planted.cc").write_text("void planted() {}\n")
    ci.dev(*build, FAULTLINE_WERROR="ON")


def test_a_changed_source_that_relies_on_the_precompiled_header_is_found(folder):
    clone = Clone(folder / "clone")
    before = clone.git("rev-parse", "HEAD")
    lint = "lint", "--only", "changed"
    source = clone.root / "lib/base/planted.cc"
    source.write_text("std::string planted() { return {}; }\n")
    assert "planted.cc:1" in clone.dev(*lint, status=1)

    # A new clone does not know where the change begins, and its last commit may have no C++.
    clone.commit()
    clone.commit()
    assert "planted.cc:1" in clone.dev(*lint, status=1)
    assert "planted.cc:1" in clone.dev(*lint, status=1, FAULTLINE_BASE=before)
    assert "0 sources" in clone.dev(*lint, FAULTLINE_BASE="HEAD")

    source.write_text("#include <string>\n" + source.read_text())
    assert "1 sources, clean" in clone.dev(*lint)


def test_warm_takes_no_pattern(folder):
    clone = Clone(folder / "clone")
    (clone.root / "sim/proxy/CMakeLists.txt").write_text("faultline_component(proxy WARM a*.cc)\n")
    assert "WARM takes folders" in clone.dev("build", status=1)


def test_a_hot_pattern_that_a_rename_has_left_behind_is_refused(folder):
    clone = Clone(folder / "clone")
    (clone.root / "harness/script/value.cc").rename(clone.root / "harness/script/other.cc")
    assert 'HOT pattern "script/value.cc"' in clone.dev("build", status=1)
