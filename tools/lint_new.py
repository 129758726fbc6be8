"""Applies each language's usual linter to the new files, tests included, and its type checker to
the new files that are not tests: docs/internals/testing.md#checks-for-new-code.

`./dev lint --only new` runs this. It first asks with --languages what it has to install."""

import argparse
import collections
import contextlib
import dataclasses
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path

import source_check
import tidy
from new_files import ROOT, is_test, new_files

JAVASCRIPT_TOOLS = ROOT / "build/tools/javascript"
# These are not copied with a project.
BUILD_OUTPUT = shutil.ignore_patterns("node_modules", "target")


@dataclasses.dataclass
class Options:
    build: Path  # A configured build folder, for the compiler's flags.
    jobs: int


def passes(*command: str | Path, cwd: Path = ROOT) -> bool:
    return subprocess.run(command, cwd=cwd, stdout=sys.stderr, check=False).returncode == 0


def passes_for(files: list[Path], *command: str | Path, cwd: Path) -> bool:
    """Runs a check that also reads older files, and passes if it complains only of those. A failure
    that names no place, as of a missing library, is not passed over."""
    ran = subprocess.run(command, cwd=cwd, capture_output=True, text=True, check=False)
    said = ran.stdout + ran.stderr
    places = list(re.finditer(r"(?m)^(\S+\.\w+)[:(]\d+[:,].*(\n[ \t].*)*", said))
    ours = [place[0] for place in places if (cwd / place[1]).resolve() in files]
    if ran.returncode != 0 and not places:
        ours = [said]
    print(*ours, sep="\n", end="\n" if ours else "", file=sys.stderr)
    return not ours


def by_project(files: list[Path], manifest: str) -> dict[Path, list[Path]]:
    """Groups the files by the nearest folder that has the manifest, or else by their own."""
    projects: dict[Path, list[Path]] = collections.defaultdict(list)
    for file in files:
        folders = (one for one in file.parents if one.is_relative_to(ROOT))
        projects[next((one for one in folders if (one / manifest).exists()), file.parent)] += [file]
    return projects


@contextlib.contextmanager
def copy_of(project: Path, files: list[Path]) -> Iterator[tuple[Path, list[Path]]]:
    """Yields a copy into which libraries can be installed, and the files' places in it."""
    with tempfile.TemporaryDirectory() as folder:
        copy = Path(folder).resolve() / project.name
        shutil.copytree(project, copy, ignore=BUILD_OUTPUT)
        yield copy, [copy / file.relative_to(project) for file in files]


def check_cpp(files: list[Path], options: Options) -> bool:
    """The new files of a unit are read together, because their headers take most of the time. A
    file that is in no unit, such as a header, joins the unit of the nearest source."""
    units = list(source_check.units(options.build, with_tests=True))

    def nearness(file: Path, sources: list[Path]) -> int:
        return max(len(Path(os.path.commonpath([file, one])).parts) for one in sources)

    together = collections.defaultdict(list)
    for file in files:
        nearest = max(range(len(units)), key=lambda index: nearness(file, units[index].sources))
        is_program = file.suffix == ".cc" and file not in units[nearest].sources
        together[nearest, file if is_program else None].append(file)

    new_units = []
    for (index, _), sources in together.items():
        joined = options.build / "new" / sources[0].relative_to(ROOT).with_suffix(".all.cc")
        joined.parent.mkdir(parents=True, exist_ok=True)
        joined.write_text("".join(f'#include "{source}"\n' for source in sources))
        new_units.append(dataclasses.replace(units[index], file=joined, sources=sources))
    return bool(tidy.check_all(new_units, options.jobs, only_sources=True))


def check_python(files: list[Path], _: Options) -> bool:
    # Without ruff.toml's selection, ruff applies its default rules.
    version = "py" + (ROOT / ".python-version").read_text().strip().replace(".", "")
    ruff = "ruff", "check", "--quiet", "--no-cache", "--isolated", "--target-version", version
    sources_of_imports = "src=['tests', 'tools']"
    results = [passes(*ruff, "--config", sources_of_imports, "--line-length=100", *files)]

    # Scripts in different folders may have the same name. Older modules count as untyped.
    sources = [file for file in files if not is_test(file)]
    mypy = "mypy", "--strict", "--no-error-summary", "--follow-imports=skip"
    cache = f"--cache-dir={ROOT / 'build/tools/mypy-cache'}"
    for folder, members in by_project(sources, "pyproject.toml").items():
        results.append(passes(*mypy, cache, *members, cwd=folder))
    return all(results)


def check_javascript(files: list[Path], _: Options) -> bool:
    programs = JAVASCRIPT_TOOLS / "node_modules/.bin"
    results = [passes(programs / "eslint", "-c", JAVASCRIPT_TOOLS / "eslint.config.mjs", *files)]

    sources = [file for file in files if not is_test(file)]
    # By default, nodenext takes every file for a module, also a script of a page.
    modules = "--module", "nodenext", "--moduleDetection", "auto"
    tsc = "--ignoreConfig", "--checkJs", "--noEmit", "--strict", *modules
    types = "--types", "node", "--typeRoots", JAVASCRIPT_TOOLS / "node_modules/@types"
    for project, members in by_project(sources, "package.json").items():
        with copy_of(project, members) as (copy, copied):
            if (copy / "package.json").exists():
                results.append(passes("npm", "install", "--silent", "--ignore-scripts", cwd=copy))
            # The scripts of a page share their global names, so their neighbours are read too.
            read = sorted({*copied, *(one for file in copied for one in file.parent.glob("*.js"))})
            results.append(passes_for(copied, programs / "tsc", *tsc, *types, *read, cwd=copy))
    return all(results)


def check_go(files: list[Path], _: Options) -> bool:
    results = [passes("gofmt", "-d", *files)]
    for project, members in by_project(files, "go.mod").items():
        with copy_of(project, members) as (copy, copied):
            if not (copy / "go.mod").exists():
                results.append(passes("go", "vet", *copied, cwd=copy))
                continue
            # `go vet` prints an error of the compiler in another form, and only the first one.
            packages = sorted({file.parent for file in copied})
            results.append(
                passes("go", "mod", "tidy", cwd=copy)
                and passes("go", "test", "-vet=off", "-c", "-o", os.devnull, *packages, cwd=copy)
                and passes_for(copied, "go", "vet", *packages, cwd=copy)
            )
    return all(results)


def check_java(files: list[Path], _: Options) -> bool:
    """A file outside a Maven project gets the libraries of tools/java/pom.xml."""
    results = []
    for project, members in by_project(files, "pom.xml").items():
        pom = project / "pom.xml" if (project / "pom.xml").exists() else ROOT / "tools/java/pom.xml"
        with tempfile.TemporaryDirectory() as folder:
            jars = Path(folder) / "jars"
            maven = "mvn", "--batch-mode", "--quiet", "--file", pom, "dependency:build-classpath"
            # Other projects' jars name files that they lack, and annotations that they do not ship.
            javac = "javac", "-Xlint:all,-path,-classfile", "-proc:none", "-d", folder
            read = project.rglob("*.java") if pom.parent == project else members
            results.append(
                passes(*maven, f"-Dmdep.outputFile={jars}")
                and passes_for(members, *javac, "-cp", jars.read_text(), *read, cwd=ROOT)
            )
    return all(results)


LANGUAGES: dict[str, tuple[tuple[str, ...], Callable[[list[Path], Options], bool]]] = {
    "python": ((".py",), check_python),
    "javascript": ((".js", ".mjs", ".cjs"), check_javascript),
    "go": ((".go",), check_go),
    "java": ((".java",), check_java),
    "cpp": ((".cc", ".h"), check_cpp),
}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--languages", action="store_true", help="print those with new files")
    parser.add_argument("--build", type=Path, default=ROOT / "build/lint")
    parser.add_argument("--jobs", type=int, default=2)
    arguments = parser.parse_args()

    is_clean = True
    for language, (suffixes, check) in LANGUAGES.items():
        if not (files := new_files(*suffixes)):
            continue
        if arguments.languages:
            print(language)
            continue
        passed = check(files, Options(arguments.build.resolve(), arguments.jobs))
        print(f"{language}: {len(files)} new files, {'clean' if passed else 'FAILED'}", flush=True)
        is_clean &= passed
    return 0 if is_clean else 1


if __name__ == "__main__":
    sys.exit(main())
