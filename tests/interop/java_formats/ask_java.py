"""Runs the programs of this folder, which read inputs in hexadecimal and print a line for each."""

import subprocess
from pathlib import Path


def lines_of(command, inputs):
    text = "".join(one.hex() + "\n" for one in inputs)
    ran = subprocess.run(
        command, input=text, capture_output=True, text=True, timeout=600, check=False
    )
    lines = ran.stdout.splitlines()
    assert len(lines) == len(inputs), ran.stderr
    return lines


def ask_java(source, inputs, *arguments, class_path="."):
    options = "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "--enable-native-access=ALL-UNNAMED"
    path = Path(__file__).with_name(source)
    return lines_of(["java", *options, "-cp", class_path, path, *arguments], inputs)
