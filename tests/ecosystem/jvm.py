"""Starts the Java programs of the tests."""

from pathlib import Path

from bench.versus.java import KAFKA, KAFKA_VERSION, fetch_jars
from ecosystem.fixture import prepare

# Up to eight virtual machines share the cores, and none lives long enough to gain by the optimising
# compiler.
OPTIONS = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx1G")
LOGGER = "org.slf4j:slf4j-simple:1.7.36"
TOOLS = (
    *KAFKA,
    f"org.apache.kafka:kafka-tools:{KAFKA_VERSION}",
    f"org.apache.kafka:connect-runtime:{KAFKA_VERSION}",
    LOGGER,
)
SOURCES = Path(__file__).resolve().parent / "java"


class Java:
    """A class path: Maven's artifacts, and what is compiled from `source`."""

    def __init__(self, fixture, artifacts, source=None, options=()):
        self.fixture, self.classes, temporary = fixture, fixture.folder / "classes", fixture.scratch
        class_path = f"{self.classes}:{fetch_jars(artifacts).class_path}"
        self.command = [
            "java",
            *OPTIONS,
            *options,
            f"-Djava.io.tmpdir={temporary}",
            "-Dorg.slf4j.simpleLogger.showDateTime=true",
            "-cp",
            class_path,
        ]
        if source:
            prepare(
                "javac",
                *(f"-J{option}" for option in OPTIONS),
                "-proc:none",
                "-cp",
                class_path,
                "-d",
                self.classes,
                source,
            )

    def start(self, main, *arguments):
        return self.fixture.start(main.rpartition(".")[2], *self.command, main, *arguments)


def start_tool(fixture, name, *arguments):
    """One of the programs that the scripts in Kafka's bin/ start."""
    return Java(fixture, TOOLS).start(
        f"org.apache.kafka.tools.{name}", "--bootstrap-server", fixture.bootstrap, *arguments
    )
