"""Jars of Apache Kafka and of programs that use it. Maven fetches each set once, into a folder of
its own below build/."""

import hashlib
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

BUILD = Path(__file__).resolve().parents[3] / "build"
KAFKA_VERSION = "4.4.0"
# the broker and, with it, the Java client
KAFKA = (f"org.apache.kafka:kafka_2.13:{KAFKA_VERSION}",)
POM = """<project xmlns="http://maven.apache.org/POM/4.0.0">
<modelVersion>4.0.0</modelVersion><groupId>faultline</groupId><artifactId>jars</artifactId><version>1</version>
<dependencies>{}</dependencies>
</project>
"""


class NoJava(Exception):
    """Says what is missing."""


@dataclass
class Jars:
    class_path: str
    version: str  # of the Java client among them


def dependency(artifact):
    parts = zip(("groupId", "artifactId", "version", "classifier"), artifact.split(":"))
    return (
        "<dependency>"
        + "".join(f"<{tag}>{value}</{tag}>" for tag, value in parts)
        + "</dependency>"
    )


def fetch_jars(artifacts=KAFKA):
    """The artifacts, each GROUP:NAME:VERSION[:CLASSIFIER], with all that they depend on."""
    missing = [tool for tool in ("java", "javac", "mvn") if not shutil.which(tool)]
    if missing:
        raise NoJava(f"{', '.join(missing)} not found (it needs Java 25 and Maven 3.10)")
    pom = POM.format("\n".join(map(dependency, artifacts)))
    folder = BUILD / "jars" / hashlib.sha256(pom.encode()).hexdigest()[:8]
    if not (folder / "complete").exists():
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "pom.xml").write_text(pom)
        with open(folder / "maven.log", "w") as log:
            command = ["mvn", "-B", "dependency:copy-dependencies", "-DoutputDirectory=."]
            if subprocess.run(command, cwd=folder, stdout=log, stderr=log).returncode != 0:
                raise NoJava(f"Maven could not fetch the jars, see {log.name}")
        (folder / "complete").touch()
    clients = next(folder.glob("kafka-clients-*.jar"), None)
    return Jars(f"{folder}/*", clients.stem.split("-")[2] if clients else "")
