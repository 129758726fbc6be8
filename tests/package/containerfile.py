"""Carries out the instructions of a Containerfile in a Debian root, so that the file is tested
without a container engine.

It knows only the instructions that packaging/Containerfile uses, and fails on any other.
"""

import dataclasses
import json
import shutil


@dataclasses.dataclass
class Image:
    user: str = "0:0"
    workdir: str = "/"
    variables: list = dataclasses.field(default_factory=list)
    cmd: list = dataclasses.field(default_factory=list)
    volumes: list = dataclasses.field(default_factory=list)
    port: int = 0


def instructions(text):
    lines = [line for line in text.splitlines() if line.strip() and not line.startswith("#")]
    return [line.split(maxsplit=1) for line in "\n".join(lines).replace("\\\n", "").splitlines()]


def build(text, context, root):
    """`root` stands for the image debian:12, and is changed. `context` is the folder that COPY
    reads."""
    image = Image()
    for instruction, argument in instructions(text):
        if instruction == "FROM":
            assert argument.endswith("/debian:12"), f"the root is Debian 12, not {argument}"
        elif instruction == "COPY":
            pattern, destination = argument.split()
            sources = list(context.glob(pattern))
            assert sources, f"COPY: {context} has no {pattern}"
            for source in sources:
                copy = shutil.copytree if source.is_dir() else shutil.copy
                copy(source, root.path / destination.lstrip("/"))
        elif instruction == "RUN":
            assert image.user == "0:0", "RUN after USER is not supported"
            root.shell(argument)
        elif instruction == "USER":
            image.user = argument
        elif instruction == "VOLUME":
            image.volumes += argument.split()
        elif instruction == "EXPOSE":
            image.port = int(argument)
        elif instruction == "ENV":
            image.variables.append(argument)
        elif instruction == "WORKDIR":
            image.workdir = argument
        elif instruction == "CMD":
            image.cmd = json.loads(argument)
        else:
            raise AssertionError(f"{instruction} is not supported")
    return image
