"""`./dev bench image`: the image's size, its idle memory, and the time from `podman start` to the
first acknowledged record, beside Apache Kafka.

No registry is used. Kafka runs in a container of the same image, with this machine's Java and
Maven's jars mounted. It formats its directory and starts, with the options of its own script."""

import argparse
import pathlib
import re
import shutil
import statistics
import tempfile
import time

from bench.versus.java import KAFKA_VERSION, fetch_jars
from containers.engine import IMAGE, engine_with_image

IDLE_SECONDS = 10
CLUSTER_ID = "c2hvcC1jbHVzdGVyLTAwMQ"
SETTINGS = {
    "node.id": "1",
    "process.roles": "broker,controller",
    "controller.quorum.voters": "1@localhost:9093",
    "controller.listener.names": "CONTROLLER",
    "listeners": "PLAINTEXT://:9092,CONTROLLER://:9093",
    "advertised.listeners": "PLAINTEXT://127.0.0.1:9092",
    "offsets.topic.replication.factor": "1",
    "log.dirs": "/var/lib/faultline/broker",
}
JVM = "-Xms1G -Xmx1G -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35"
# The producer starts only when the port is open, so that its backoff is not measured.
FIRST_RECORD = """
until (: </dev/tcp/127.0.0.1/9092) 2>/dev/null; do ((SECONDS < 120)); sleep 0.02; done
echo hello | "$0" produce orders -b 127.0.0.1:9092 --timeout 120s
"""


def faultline_arguments():
    variables = (f"-eKAFKA_{key.upper().replace('.', '_')}={SETTINGS[key]}" for key in SETTINGS)
    return (*variables, f"-eCLUSTER_ID={CLUSTER_ID}", IMAGE)


def kafka_arguments(folder):
    file = folder / "server.properties"
    file.write_text("".join(f"{key}={value}\n" for key, value in SETTINGS.items()))
    java, jars = pathlib.Path(shutil.which("java")).resolve(), fetch_jars().class_path
    paths = (java.parents[1], *pathlib.Path("/etc").glob("java-*"), pathlib.Path(jars).parent, file)
    script = f"""{java} -cp '{jars}' kafka.tools.StorageTool format -t {CLUSTER_ID} -c {file}
        exec {java} {JVM} -cp '{jars}' kafka.Kafka {file}"""
    return (*(f"--volume={path}:{path}:ro" for path in paths), IMAGE, "sh", "-ec", script)


def resident_mb(pid):
    """Counts the process and its descendants."""
    process = pathlib.Path(f"/proc/{pid}")
    own = int(re.search(r"VmRSS:\s*(\d+)", (process / "status").read_text())[1]) * 1024 / 1e6
    return own + sum(map(resident_mb, (process / f"task/{pid}/children").read_text().split()))


def measure(engine, program, arguments):
    """Returns: the seconds until the record, those of them in `podman start`, and the idle MB."""
    engine.podman("create", "--name=broker", "-p9092:9092", *arguments)
    begin = time.monotonic()
    engine.podman("start", "broker")
    started = time.monotonic()
    engine.run("bash", "-ec", FIRST_RECORD, program)
    acknowledged = time.monotonic()

    time.sleep(IDLE_SECONDS)
    memory = resident_mb(engine.inspect("broker")["State"]["Pid"])
    engine.clear()
    return acknowledged - begin, started - begin, memory


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--program", required=True)
    parser.add_argument("--runs", type=int, default=5)
    options = parser.parse_args()

    with engine_with_image(options.program) as engine, tempfile.TemporaryDirectory() as folder:
        systems = {
            "Faultline": faultline_arguments(),
            f"Apache Kafka {KAFKA_VERSION}": kafka_arguments(pathlib.Path(folder)),
        }
        runs = {name: [] for name in systems}
        for _ in range(options.runs):
            for name, arguments in systems.items():
                runs[name].append(measure(engine, options.program, arguments))
        packed = int(engine.run("sh", "-c", f"podman save {IMAGE} | gzip | wc -c"))
        print(f"image: {engine.inspect(IMAGE)['Size'] / 1e6:.0f} MB, {packed / 1e6:.0f} MB packed")

    print("| median (range) | first record, s | of that in Podman, s | idle memory, MB |")
    print("|---|---|---|---|")
    for name, results in runs.items():
        cells = (
            f"{statistics.median(values):.3g} ({min(values):.3g} to {max(values):.3g})"
            for values in zip(*results)
        )
        print(f"| {name} | {' | '.join(cells)} |")


if __name__ == "__main__":
    main()
