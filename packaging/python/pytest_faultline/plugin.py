"""What pytest loads: two fixtures, a test for each saved failure, and the end of each Driver."""

import contextlib
import re
import weakref
import zlib

import pytest

from . import Cluster, FaultlineError, GuaranteeBroken, Simulator, context, driver, saved

DEFAULT_FOLDER = "faultline-reports"
# The variables before any fixture has changed them. A saved failure runs with these.
PLAIN_ENVIRONMENT = pytest.StashKey[dict]()
NO_VERDICT = "faultline_no_verdict"  # A property of a test's report, which xdist passes on.
OF_FIXTURES = weakref.WeakSet()  # The runs that end with a fixture.


def pytest_addoption(parser):
    group = parser.getgroup("faultline")
    group.addoption(
        "--faultline-out",
        default=DEFAULT_FOLDER,
        metavar="DIR",
        help="Folder for the reports of failures, relative to rootdir (default: %(default)s)",
    )
    group.addoption(
        "--faultline-bug",
        action="append",
        default=[],
        metavar="NAME",
        help="Enable a known bug in each Driver (see `faultline known-bugs --list`)",
    )
    group.addoption(
        "--faultline-real", action="store_true", help="Let each Driver start real processes"
    )


def reports_folder(config):
    return (config.rootpath / config.getoption("faultline_out")).resolve()


def pytest_collection_finish(session):
    session.config.stash[PLAIN_ENVIRONMENT] = context.environment()


def folder_of(test):
    # The checksum separates tests that have the same name in different files.
    name = re.sub(r"[^\w-]+", "-", test.name, flags=re.ASCII)[:80].strip("-")
    return reports_folder(test.config) / f"{name}-{zlib.crc32(test.nodeid.encode()):08x}"


def simulator_for(test):
    config = test.config
    return Simulator(
        config.rootpath,
        folder_of(test),
        config.invocation_params.dir,
        config.stash[PLAIN_ENVIRONMENT],
    )


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    bugs, real = map(item.config.getoption, ("faultline_bug", "faultline_real"))
    driver.defaults = driver.Defaults(bugs, real, folder_of(item))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call():
    """Ends each run that the test has begun, so that nobody can forget the final checks."""
    __tracebackhide__ = True
    earlier = list(driver.unfinished)
    with contextlib.ExitStack() as runs:
        try:
            return (yield)
        finally:
            for run in begun_since(earlier):
                runs.push(run)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(call):
    """Notes the examples without a verdict, and fails a test that has no others."""
    report = yield
    examples = driver.defaults.examples
    if call.when != "call" or report.skipped or not examples.without_verdict:
        return report

    [(reason, _)] = examples.without_verdict.most_common(1)
    count = examples.without_verdict.total()
    if examples.with_verdict == 0:
        text = "the machine has tested nothing: no example did enough for a verdict"
    elif report.passed:
        text = f"{count} of {count + examples.with_verdict} examples had no verdict"
    else:
        return report  # Most of its examples come from shrinking.
    text += f" (commonest reason: {reason})"
    report.user_properties.append((NO_VERDICT, text))
    if report.passed and examples.with_verdict == 0:
        report.outcome, report.longrepr = "failed", text
    return report


def pytest_terminal_summary(terminalreporter):
    for report in terminalreporter.getreports("passed") + terminalreporter.getreports("failed"):
        if text := dict(getattr(report, "user_properties", ())).get(NO_VERDICT):
            terminalreporter.write_line(f"{report.nodeid}: {text}")


@pytest.hookimpl(wrapper=True)
def pytest_fixture_setup(request):
    """Ends each run that a fixture has begun, after the fixture's own teardown."""
    __tracebackhide__ = True
    earlier = list(driver.unfinished)
    runs = contextlib.ExitStack()
    request.addfinalizer(runs.close)  # Finalizers run in reverse order.
    try:
        return (yield)
    except BaseException:
        for run in begun_since(earlier):
            run.discard()
        raise
    finally:
        for run in begun_since(earlier):
            OF_FIXTURES.add(run)
            runs.push(run)


def begun_since(earlier):
    """Leaves out the runs of a fixture that was set up meanwhile, which may have a wider scope."""
    return [run for run in driver.unfinished if run not in earlier and run not in OF_FIXTURES]


@pytest.fixture
def faultline(request):
    """Tests an application under simulated faults: faultline.app(COMMAND, reads=, writes=)."""
    return simulator_for(request.node)


@pytest.fixture
def faultline_cluster(tmp_path_factory):
    """Three real Kafka-compatible brokers, with bootstrap_servers, kill(N) and restart(N)."""
    with Cluster(tmp_path_factory.mktemp("faultline-cluster")) as cluster:
        yield cluster


def pytest_collect_file(file_path, parent):
    if not file_path.name.endswith(saved.SUFFIX):
        return None
    # A new failure becomes a test only when the user has copied it, or names it.
    report = file_path.with_name(file_path.name.removesuffix(saved.SUFFIX))
    folders = reports_folder(parent.config), (parent.config.rootpath / DEFAULT_FOLDER).resolve()
    is_new = report.is_dir() and any(map(file_path.resolve().is_relative_to, folders))
    if is_new and not parent.session.isinitpath(file_path):
        return None
    return SavedFile.from_parent(parent, path=file_path)


class SavedFile(pytest.File):
    def collect(self):
        yield SavedFailure.from_parent(self, name=self.path.name.removesuffix(saved.SUFFIX))


class SavedFailure(pytest.Item):
    def runtest(self):
        simulator_for(self).run(self.path, no_shrink=True)

    def repr_failure(self, excinfo, style=None):
        if isinstance(excinfo.value, (GuaranteeBroken, FaultlineError)):
            return str(excinfo.value)
        return super().repr_failure(excinfo, style)

    def reportinfo(self):
        return self.path, 0, f"saved failure {self.name}"
