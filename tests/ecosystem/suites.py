"""Runs the test suites of two client libraries, as their authors publish them. Neither expects
brokers to be killed.

franz-go's Test848RegexBrokerResolves has a race on any broker: it stops after two topics, and an
internal topic that its expression also matches can be one of them. kafka-python's
test_kafka_consumer can fail on a busy machine, when its consumer subscribes during its first
request for metadata and does not ask again.
"""

import sys
from xml.etree import ElementTree

from ecosystem.fixture import HOME, expect, prepare

FRANZ_GO = "1.22.3"
# As in franz-go's own CI: TestShareGroupETL may release a record more than five times.
FRANZ_GO_SETTINGS = ("group.share.delivery.count.limit=10",)
KAFKA_PYTHON = "3.0.13"
SUITE_SECONDS = 1200
# These tests of kafka-python need the broker that its suite would start, and fail on a cluster of
# Apache Kafka too.
NEED_THEIR_OWN_BROKER = (
    "test_ssl_integration",  # starts one in any case
    "test_create_partitions",  # with the id 0
    "test_alter_replica_log_dirs",  # that has all partitions
    "(test_delete_records and not with_errors)",  # likewise
    "test_create_describe_delete_acls",  # with an authorizer
    # with advertised.listeners in its file
    "test_describe_configs_broker_resource_returns_configs",
    "test_kafka_version_infer",  # of a version that the client knows
)


def summary(outcomes, status):
    """`outcomes` has "pass", "skip" or "fail" for the name of each test; `status` is how the suite
    ended."""
    passed, skipped, failed = (
        [name for name in outcomes if outcomes[name] == kind] for kind in ("pass", "skip", "fail")
    )
    text = f"{len(passed)} tests" + (f", {len(skipped)} skipped" if skipped else "")
    expect(not failed, f"{', '.join(sorted(failed))}; passed {text}")
    expect(passed and status == 0, f"the suite ended with {status} after {text}")
    return text


def build_franz_go():
    folder, package = HOME / f"franz-go-{FRANZ_GO}", "github.com/twmb/franz-go/pkg/kgo"
    if not (folder / "kgo.test").exists():
        folder.mkdir(exist_ok=True)
        (folder / "go.mod").write_text("module suite\n")
        prepare("go", "-C", folder, "get", "-t", f"{package}@v{FRANZ_GO}")
        prepare("go", "-C", folder, "test", "-c", package)
    return folder / "kgo.test", prepare(
        "go", "-C", folder, "list", "-f", "{{.Dir}}", package
    ).strip()


def franz_go(selection, fixture, **variables):
    program, sources = build_franz_go()
    environment = {
        "KGO_SEEDS": fixture.bootstrap,
        "KGO_TEST_RF": "3",
        "KGO_TEST_RECORDS": "50000",
        "KGO_TEST_MAX_TOPIC_PARTS": "7",
        **variables,
    }
    suite = fixture.start(
        "kgo",
        program,
        "-test.v",
        f"-test.timeout={SUITE_SECONDS}s",
        selection,
        environment=environment,
        directory=sources,
    )
    status = suite.wait(SUITE_SECONDS + 10)
    ends = [
        line.split() for line in suite.output().splitlines() if line.lstrip().startswith("--- ")
    ]
    return summary({words[2]: words[1].rstrip(":").lower() for words in ends}, status)


def fetch_kafka_python():
    folder = HOME / f"kafka-python-{KAFKA_PYTHON}"
    python, sources = folder / "bin" / "python", folder / f"kafka_python-{KAFKA_PYTHON}"
    if not sources.exists():
        prepare(sys.executable, "-m", "venv", folder)
        prepare(
            python,
            "-m",
            "pip",
            "install",
            "pytest",
            "pytest-mock",
            "pytest-timeout",
            "crc32c",
            "lz4",
            "python-snappy",
            "xxhash",
            "zstandard",
        )
        prepare(
            python,
            "-m",
            "pip",
            "download",
            "--no-binary=kafka-python",
            "--dest",
            folder,
            f"kafka-python=={KAFKA_PYTHON}",
        )
        prepare("tar", "-xf", f"{sources}.tar.gz", "-C", folder)
    # The source package lacks two files of its tests. The second starts brokers, which is not
    # needed here.
    (sources / "test" / "__init__.py").touch()
    (sources / "test" / "service.py").write_text(
        "ExternalService = SpawnedService = lambda *_: None\n"
    )
    return python, sources


def outcome_of(case):
    tags = {child.tag for child in case}
    return "fail" if tags & {"failure", "error"} else "skip" if "skipped" in tags else "pass"


def kafka_python(fixture):
    python, sources = fetch_kafka_python()
    report = fixture.folder / "report.xml"
    # The suite wants a KAFKA_ROOT that exists even for an outside cluster.
    environment = {
        "KAFKA_URI": f"kafka://{fixture.cluster.addresses[1]}",
        "KAFKA_VERSION": "4.2.0",
        "KAFKA_ROOT": str(sources),
    }
    selection = " and ".join(f"not {name}" for name in NEED_THEIR_OWN_BROKER)
    suite = fixture.start(
        "pytest",
        python,
        "-m",
        "pytest",
        "-v",
        "test/integration",
        "-k",
        selection,
        "--log-level=INFO",
        "--timeout=120",
        "--timeout-method=signal",
        f"--junit-xml={report}",
        environment=environment,
        directory=sources,
    )
    status = suite.wait(SUITE_SECONDS)
    cases = ElementTree.parse(report).iter("testcase") if report.exists() else []
    return summary({case.get("name"): outcome_of(case) for case in cases}, status)
