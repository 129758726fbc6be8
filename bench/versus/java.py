"""The jars of Apache Kafka and of its Java client. Maven fetches them once for each version of pom.xml."""

import hashlib
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent


class NoJava(Exception):
    """Says what is missing."""


@dataclass
class Jars:
    class_path: str
    version: str


def fetch_jars():
    missing = [tool for tool in ("java", "javac", "mvn") if not shutil.which(tool)]
    if missing:
        raise NoJava(f"{', '.join(missing)} not found (on Debian: apt-get install default-jdk-headless maven)")
    pom = HERE / "pom.xml"
    folder = HERE.parents[1] / "build" / "kafka" / hashlib.sha256(pom.read_bytes()).hexdigest()[:8]
    if not (folder / "complete").exists():
        folder.mkdir(parents=True, exist_ok=True)
        shutil.copy(pom, folder)  # Maven writes beside the pom
        with open(folder / "maven.log", "w") as log:
            command = ["mvn", "-B", "dependency:copy-dependencies", "-DoutputDirectory=."]
            if subprocess.run(command, cwd=folder, stdout=log, stderr=log).returncode != 0:
                raise NoJava(f"Maven could not fetch the jars, see {log.name}")
        (folder / "complete").touch()
    return Jars(f"{folder}/*", next(folder.glob("kafka-clients-*.jar")).stem.removeprefix("kafka-clients-"))
