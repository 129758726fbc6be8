"""Runs the scenarios, examples and documented commands of the release against today's program. They
come from this clone's history. docs/compatibility.md says what is promised."""

import pathlib
import re
import runpy
import tomllib

import pytest

from cli.test_reference import commands
from compatibility.earlier import RELEASE, checkout
from ecosystem.tutorials.follow import follow
from support.program import ANY_STATUS, BUILD, FAULTLINE, ROOT, build_description, faultline

pytestmark = [pytest.mark.ci, pytest.mark.needs("git")]

# The help does not list this spelling of kafka-topics.sh.
HIDDEN_OPTIONS = {("topic", "create"): ["--config"]}


@pytest.fixture
def release_files():
    return checkout(RELEASE)


def scenarios_in(root):
    examples = [
        file
        for file in root.glob("examples/**/*.toml")
        if "duration" in tomllib.loads(file.read_text())
    ]
    # Those are a project of `app`, and the scenarios of a program with a system of its own.
    examples = [
        file
        for file in examples
        if "faultline.toml" != file.name and "primary_backup" not in file.parts
    ]
    return sorted([*root.glob("scenarios/**/*.toml"), *examples])


def upgrade_steps(file, today):
    """Yields the options that make the changelog's steps, where today's file has made them."""
    old, new = (tomllib.loads(one.read_text()) if one.exists() else {} for one in (file, today))
    steps = ("checks", "tolerate", "clients-not-checked"), ("expect", "also", "unexpected-error")
    for table, key, name in steps:
        if name in new.get(table, {}).get(key, []):
            yield f"--set={table}.{key}={[*old.get(table, {}).get(key, []), name]}"


@pytest.mark.needs("app")
def test_its_scenarios_are_accepted_and_those_that_have_changed_since_still_run(release_files):
    """test_scenarios.py runs the files that are the same today."""
    files = scenarios_in(release_files)
    kafka = release_files / "examples/servers/kafka"
    profiles = sorted(kafka.glob("profiles/*.toml"))
    assert len(files) > 200 and len(profiles) > 5
    libraries = dict.fromkeys(("KAFKA_LIBS", "ZOOKEEPER_LIBS"), str(release_files))
    check = "run", "--check-only", "--allow-commands"
    faultline(*check, *(file for file in files if file not in profiles), variables=libraries)
    faultline(*check, "--cluster", kafka / "cluster.toml", *profiles, variables=libraries)

    for file in release_files.glob("scenarios/**/*.toml"):
        today = ROOT / file.relative_to(release_files)
        if not today.exists() or tomllib.loads(today.read_text()) != tomllib.loads(
            file.read_text()
        ):
            # A seed gives another run in another version, so a known bug need not show.
            words = "run", file, "--seed", 1, "--no-shrink", "--json", *upgrade_steps(file, today)
            ran = faultline(*words, status=ANY_STATUS)
            assert ran.returncode in (0, 1) and not ran.json["violated"], ran.text


def documented_commands(root):
    """Yields the words after `faultline` of each command in a page for users."""
    pages = [root / "README.md", *root.glob("docs/**/*.md"), *root.glob("examples/**/*.md")]
    start = r"(?:^|[$#|;&] |[(`]|\./dev |\bdo )(?:faultline|\./dev(?= (?:run|hunt|shrink|app) ))"
    for page in pages:
        if "internals" not in page.parts:
            text = re.sub(r"\\\n\s*", "", page.read_text())
            code = "\n".join(re.findall(r"(?ms)^```.*?^```|`[^`]+`", text))
            for line in re.findall(rf"(?m){start} ([a-z][^`|;&#)\n]*)", code):
                # Neither a message such as "faultline topic: ..." nor a shell's function is one.
                if re.match(r"\S+:", line) or '"$@"' in line:
                    continue
                yield page.relative_to(root), re.sub(r"'[^']*'|\"[^\"]*\"| -- .*", "", line).split()


@pytest.mark.needs("app")
def test_each_command_and_option_that_its_pages_show_is_still_there(release_files):
    today = {path: re.findall(r"(?m)(?:^ +|,)(--?[a-z][\w-]*)", text) for path, text in commands()}
    found, missing = list(documented_commands(release_files)), set()
    for page, words in found:
        path = max((one for one in today if tuple(words[: len(one)]) == one), key=len)
        has_subcommands = any(one[:-1] == path for one in today if one)
        has_own_options = path[:1] in (("hunt",), ("zookeeper",))
        known = [name for size in range(len(path) + 1) for name in today[path[:size]]]
        known += HIDDEN_OPTIONS.get(path, [])
        following = "".join(words[len(path) :][:1])
        if has_subcommands and not has_own_options and re.fullmatch(r"[a-z][a-z-]*", following):
            missing.add(f"{page}: faultline {' '.join(path)} {following}")
        for option in re.findall(r"(?<!\S)(?:--[a-z][\w-]*|-[a-z])", " ".join(words)):
            if option not in known:
                missing.add(f"{page}: faultline {' '.join(path)} {option}")
    assert len(found) > 400 and sorted(missing) == []


def follow_released(name, release_files, folder):
    pages = runpy.run_path(release_files / "tests/ecosystem/tutorials/pages.py")
    page = pages["README"] if name == "README" else pages["PAGES"][name]
    print(follow(page, pathlib.Path(FAULTLINE), folder, release_files))


@pytest.mark.needs("app", "supervisor", "kcat", "ip")
@pytest.mark.parametrize("name", ["README", "broker", "checkers", "share-groups", "zookeeper"])
def test_its_tutorials_end_with_the_statuses_that_they_show(name, release_files, folder):
    follow_released(name, release_files, folder)


@pytest.mark.nightly(every=7)
@pytest.mark.needs("app", "supervisor", "kcat", "ip")
@pytest.mark.parametrize("name", ["testing", "quick-start", "applications", "systems"])
def test_its_long_tutorials_end_with_the_statuses_that_they_show(name, release_files, folder):
    follow_released(name, release_files, folder)


@pytest.mark.compiles
def test_its_examples_and_the_cpp_names_of_its_pages_compile(release_files):
    """tests/examples links and runs today's examples."""
    compiler = build_description()["compiler"], "-std=c++23", "-fsyntax-only", "-w"
    includes = [f"-I{folder}" for folder in (ROOT, ROOT / "lib", BUILD / "generated")]
    examples = sorted(release_files.glob("examples/*/*.cc"))
    assert len(examples) == 4
    faultline(
        *includes, *examples, ROOT / "tests/compatibility/released_names.cc", program=compiler
    )
