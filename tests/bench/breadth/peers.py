"""Finds the programs that do the same jobs as some rows, and fetches those that are libraries."""

import shutil
import subprocess
from pathlib import Path

from bench.versus.java import BUILD, NoJava, fetch_jars
from ecosystem.jvm import OPTIONS, TOOLS

KCAT, PORCUPINE, KAFKA = "kcat", "Porcupine", "Kafka"
# The start of a JVM costs more than the job, so this tool gets only the usual sizes.
ONLY_USUAL = (KAFKA,)


class Absent(Exception):
    """Says why a peer cannot run."""


def kcat():
    if not shutil.which("kcat"):
        raise Absent("it is not installed")
    return ["kcat"]


def porcupine():
    if not shutil.which("go"):
        raise Absent("it needs Go")
    program = BUILD / "porcupine"
    built = subprocess.run(
        ["go", "build", "-o", program, "."],
        cwd=Path(__file__).with_name("porcupine"),
        capture_output=True,
        text=True,
        check=False,
    )
    if built.returncode != 0:
        raise Absent(built.stderr.strip())
    return [program]


def kafka():
    try:
        return ["java", *OPTIONS, "-cp", fetch_jars(TOOLS).class_path]
    except NoJava as missing:
        raise Absent(str(missing)) from None


FINDERS = {KCAT: kcat, PORCUPINE: porcupine, KAFKA: kafka}


def find(tools):
    """Returns the first words of each tool that is there, and for each other one why not."""
    present, absent = {}, {}
    for tool in sorted(tools):
        try:
            present[tool] = FINDERS[tool]()
        except Absent as why:
            absent[tool] = str(why)
    return present, absent
