"""Installs one release of a client library or an application from its registry into
build/published, and builds our program against it, if there is one."""

import dataclasses
import hashlib
import json
import shutil
import subprocess
import sys
from pathlib import Path

PROGRAMS = Path(__file__).resolve().with_name("programs")
HOME = Path(__file__).resolve().parents[3] / "build" / "published"
NEWEST = "newest"
JAVA = (
    "java",
    "-XX:TieredStopAtLevel=1",
    "-XX:+UseSerialGC",
    "-XX:-UsePerfData",
    "-Xmx256m",
    "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
    "-cp",
    "classes:jars/*",
)
POM = """<project><modelVersion>4.0.0</modelVersion><groupId>faultline</groupId><artifactId>published</artifactId>
<version>1</version><dependencies>{}</dependencies></project>"""
DEPENDENCY = (
    "<dependency><groupId>{}</groupId><artifactId>{}</artifactId><version>{}</version></dependency>"
)
MANIFEST = """package = {{ name = "program", version = "1.0.0", edition = "2021" }}
bin = [{{ name = "program", path = "{}" }}]
profile.dev.debug = false
[dependencies]
{}
"""


class Unavailable(Exception):
    """The message names the missing tool, or the log of the step that failed."""


@dataclasses.dataclass
class Release:
    registry: str
    package: str
    version: str  # The value NEWEST leaves the choice to the registry.
    sources: list  # The first file is the program, or the configuration of an application.
    companions: list  # These packages are installed too, each in the notation of the registry.
    python: str  # The value is empty unless the release needs an older Python.
    # A prefix of the folder's name lets two tables have their own programs for one release.
    prefix: str = dataclasses.field(default="", repr=False)

    @property
    def folder(self):
        name = self.package.replace(":", "/").split("/")[-1]
        return HOME / f"{self.prefix}{name}-{self.version}"

    def call(self, *command):
        """Runs one step in the folder of the release, and returns its standard output."""
        if not shutil.which(command[0]):
            raise Unavailable(f"{command[0]} is not installed")
        done = subprocess.run(
            [str(word) for word in command], cwd=self.folder, capture_output=True, text=True
        )
        if done.returncode != 0:
            (self.folder / "install.log").write_text(done.stdout + done.stderr)
            raise Unavailable(
                f"{Path(command[0]).name} failed, see "
                f"build/published/{self.folder.name}/install.log"
            )
        return done.stdout


# Each of the next five functions returns the version that it has installed, and the command of the
# program.
def pypi(release):
    python, pip = sys.executable, HOME / "pip/bin/pip"
    if not pip.exists():
        release.call(python, "-m", "venv", HOME / "pip")
    if release.python:
        python = HOME / f"python-{release.python}/bin/python"
        if not python.exists():
            release.call(
                "micromamba",
                "create",
                "-y",
                "-p",
                python.parents[1],
                "-c",
                "conda-forge",
                f"python={release.python}",
            )
    release.call(python, "-m", "venv", "--without-pip", "venv")
    python = release.folder / "venv/bin/python"
    wanted = (
        release.package if release.version == NEWEST else f"{release.package}=={release.version}"
    )
    release.call(pip, "--python", python, "install", wanted, *release.companions)
    version = release.call(
        python, "-c", f"import importlib.metadata as m; print(m.version('{release.package}'))"
    )
    return version.strip(), ["venv/bin/python", "-B", release.sources[0]]


def go(release):
    (release.folder / "go.mod").write_text("module program\n")
    release.call(
        "go",
        "get",
        f"{release.package}@{'latest' if release.version == NEWEST else 'v' + release.version}",
        *release.companions,
    )
    release.call("go", "build", "-mod=mod", "-buildvcs=false", "-o", "program")
    return release.call(
        "go", "list", "-m", "-f", "{{.Version}}", release.package
    ).strip().removeprefix("v"), ["./program"]


def npm(release):
    (release.folder / "package.json").write_text('{"type": "module"}')
    version = "latest" if release.version == NEWEST else release.version
    release.call(
        "npm",
        "install",
        "--ignore-scripts",
        "--no-audit",
        f"{release.package}@{version}",
        *release.companions,
    )
    installed = json.loads(
        (release.folder / "node_modules" / release.package / "package.json").read_text()
    )
    return installed["version"], ["node", release.sources[0]]


def maven(release):
    version = "RELEASE" if release.version == NEWEST else release.version
    artifacts = [
        "org.slf4j:slf4j-simple:1.7.36",
        f"{release.package}:{version}",
        *release.companions,
    ]
    (release.folder / "pom.xml").write_text(
        POM.format("".join(DEPENDENCY.format(*one.split(":")) for one in artifacts))
    )
    shutil.rmtree(release.folder / "jars", ignore_errors=True)
    release.call("mvn", "-B", "dependency:copy-dependencies", "-DoutputDirectory=jars")
    if release.sources[0].endswith(".java"):
        release.call("javac", "-cp", "jars/*", "-d", "classes", *release.sources)
    prefix = release.package.split(":")[1] + "-"
    jar = next(release.folder.glob(f"jars/{prefix}[0-9]*.jar"))
    return jar.stem.removeprefix(prefix), [*JAVA, Path(release.sources[0]).stem]


def crates(release):
    """The releases share a target folder, so that cargo compiles librdkafka once. CMake builds it
    without optimization."""
    version = "*" if release.version == NEWEST else "=" + release.version
    wanted = (
        f'{release.package} = {{ version = "{version}", default-features = false, features = '
        f'["cmake-build", "tokio"] }}'
    )
    (release.folder / "Cargo.toml").write_text(
        MANIFEST.format(release.sources[0], "\n".join([wanted, *release.companions]))
    )
    release.call("cargo", "build", "--target-dir", HOME / "cargo")
    shutil.move(HOME / "cargo/debug/program", release.folder / "program")
    return release.call("cargo", "pkgid", release.package).strip().split("@")[-1], ["./program"]


REGISTRIES = {"pypi": pypi, "go": go, "npm": npm, "maven": maven, "crates": crates}


def install(release):
    """Returns `version`, `fingerprint`, and the `command` that runs in the folder of the release.
    Raises Unavailable.
    A release is installed again only if its description or its program has changed."""
    sources = b"".join((PROGRAMS / name).read_bytes() for name in release.sources)
    fingerprint = hashlib.sha256(repr(release).encode() + sources).hexdigest()
    stamp = release.folder / "installed.json"
    if not stamp.exists() or json.loads(stamp.read_text())["fingerprint"] != fingerprint:
        print(f"installing {release.package} {release.version}", file=sys.stderr)
        release.folder.mkdir(parents=True, exist_ok=True)
        stamp.unlink(missing_ok=True)
        for name in release.sources:
            shutil.copy(PROGRAMS / name, release.folder)
        version, command = REGISTRIES[release.registry](release)
        stamp.write_text(
            json.dumps({"version": version, "fingerprint": fingerprint, "command": command})
        )
    return json.loads(stamp.read_text())
