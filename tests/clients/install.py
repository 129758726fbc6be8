"""Installs the client programs of the hunt into build/clients, and prints the folder that has their
commands."""

import argparse
import fcntl
import hashlib
import platform
import re
import shlex
import shutil
import subprocess
import sys
import zipfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from bench.versus.java import BUILD, KAFKA_VERSION, NoJava, fetch_jars

SOURCES = Path(__file__).resolve().parent
HOME = BUILD / "clients"
FRANZ_GO = "github.com/twmb/franz-go"
# They avoid work that a short run does not repay, and threads that wake up for nothing.
JVM_OPTIONS = (
    "-XX:TieredStopAtLevel=1",
    "-XX:+UseSerialGC",
    "-XX:-UsePerfData",
    "-XX:+DisableAttachMechanism",
    "-XX:-UseContainerSupport",
    "-XX:+UnlockDiagnosticVMOptions",
    "-XX:GuaranteedSafepointInterval=0",
    "-XX:-BytecodeVerificationRemote",
    "-Xmx256m",
    "--enable-native-access=ALL-UNNAMED",  # for the codecs
)


def call(*command, folder=None):
    subprocess.run([str(word) for word in command], cwd=folder, check=True, stdout=sys.stderr)


def librdkafka(folder, release):
    call(sys.executable, "-m", "venv", folder)
    call(folder / "bin/pip", "install", "--quiet", f"confluent-kafka=={release}")
    return [folder / "bin/python", "-B", SOURCES / "librdkafka"]


def on_jvm(folder, artifact, sources, main_class):
    """The compiler takes the shared classes that `sources` need from java/."""
    jars = fetch_jars((f"org.apache.kafka:{artifact}", "org.slf4j:slf4j-jdk14:1.7.36")).class_path
    options = "-proc:none", "-nowarn", "-XDstringConcat=inline", "-sourcepath", SOURCES / "java"
    call("javac", *options, "-cp", jars, "-d", folder, *sorted(sources.glob("*.java")))
    return ["java", *JVM_OPTIONS, "-cp", f"{folder}:{jars}", main_class]


def java(folder, release):
    return on_jvm(folder, f"kafka-clients:{release}", SOURCES / "java", "Client")


def streams(folder, release):
    """RocksDB would unpack its native library at each start."""
    java, *words = on_jvm(folder, f"kafka-streams:{release}", SOURCES / "streams", "Streams")
    jars = Path(words[-2].split(":")[-1]).parent
    name = {"x86_64": "linux64"}.get(platform.machine(), f"linux-{platform.machine()}")
    with zipfile.ZipFile(next(jars.glob("rocksdbjni-*.jar"))) as jar:
        jar.extract(f"librocksdbjni-{name}.so", folder)
    return [java, f"-Djava.library.path={folder}", *words]


def franz_go(folder, release):
    shutil.copytree(SOURCES / "franz-go", folder)
    call("go", "mod", "edit", f"-require={FRANZ_GO}@v{release}", folder=folder)
    call("go", "mod", "tidy", folder=folder)
    # Go takes a newer release without a word if another module needs one.
    found = pinned(folder / "go.mod", f"{FRANZ_GO} v")
    if found != release:
        raise OSError(f"the other modules of franz-go/go.mod need release {found}")
    call("go", "build", "-buildvcs=false", "-o", "client", folder=folder)
    return [folder / "client"]


def pinned(file, prefix):
    return re.search(re.escape(prefix) + r"(\S+)", file.read_text())[1]


@dataclass(frozen=True)
class Library:
    build: Callable  # (folder, release) -> the words of the command
    release: str  # the default
    inputs: tuple[str, ...] = ()  # the folders whose files are compiled


LIBRARIES = {
    "librdkafka": Library(
        librdkafka, pinned(SOURCES / "librdkafka/requirements.txt", "confluent-kafka==")
    ),
    "java": Library(java, KAFKA_VERSION, ("java",)),
    "streams": Library(streams, KAFKA_VERSION, ("streams", "java")),
    "franz-go": Library(
        franz_go, pinned(SOURCES / "franz-go/go.mod", f"{FRANZ_GO} v"), ("franz-go",)
    ),
}


def install(name, release):
    """Returns the command. Builds nothing if it was made from the same sources. Raises OSError,
    CalledProcessError or NoJava."""
    library = LIBRARIES[name]
    inputs = [file for folder in library.inputs for file in sorted((SOURCES / folder).rglob("*.*"))]
    sources = b"".join(file.read_bytes() for file in [Path(__file__), *inputs])
    version = hashlib.sha256(bytes(SOURCES) + sources).hexdigest()
    folder = HOME / f"{name}-{release}"
    command = folder / f"faultline-client-{name}"
    if command.exists() and version in command.read_text():
        return command

    print(f"installing {command.name} with release {release}", file=sys.stderr)
    if folder.exists():
        shutil.rmtree(folder)
    words = library.build(folder, release)
    command.write_text(f'#!/bin/sh\n# {version}\nexec {shlex.join(map(str, words))} "$@"\n')
    command.chmod(0o755)
    return command


def library_and_release(argument):
    name, at, release = argument.partition("@")
    if name not in LIBRARIES:
        raise argparse.ArgumentTypeError(
            f"there is no library {name!r}: choose from {', '.join(LIBRARIES)}"
        )
    default = LIBRARIES[name].release
    if at and not re.fullmatch(r"v?[0-9]+\.[0-9]+\.[0-9]+[-.0-9A-Za-z]*", release):
        raise argparse.ArgumentTypeError(
            f"{release!r} is no release of {name}: write one such as {name}@{default}"
        )
    return name, release.removeprefix("v") or default


def main():
    parser = argparse.ArgumentParser(prog="python3 -m clients.install", description=__doc__)
    parser.add_argument(
        "libraries",
        nargs="*",
        type=library_and_release,
        metavar="LIBRARY[@RELEASE]",
        help=f"of {', '.join(LIBRARIES)}. The default is each that this machine can build",
    )
    named = sorted(set(parser.parse_args().libraries))
    if len(dict(named)) < len(named):
        parser.error("a library is named with two releases, but it has one command: name one")

    commands = HOME / "+".join(["bin", *(f"{name}-{release}" for name, release in named)])
    HOME.mkdir(parents=True, exist_ok=True)
    with open(HOME / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        for name, release in named or [(name, LIBRARIES[name].release) for name in LIBRARIES]:
            try:
                command = install(name, release)
            except (OSError, subprocess.CalledProcessError, NoJava) as failure:
                print(f"{name} {release} is not installed: {failure}", file=sys.stderr)
                (commands / f"faultline-client-{name}").unlink(missing_ok=True)
                if named:
                    return 2
                continue
            commands.mkdir(exist_ok=True)
            link = commands / command.name
            if link.resolve() != command.resolve():
                link.unlink(missing_ok=True)
                link.symlink_to(command)
    print(commands)
    return 0


if __name__ == "__main__":
    sys.exit(main())
