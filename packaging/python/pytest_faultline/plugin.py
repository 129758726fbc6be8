"""What pytest loads: two fixtures, and a test for each saved failure."""

import re
import zlib

import pytest

from . import Cluster, FaultlineError, GuaranteeBroken, Simulator, context, saved

DEFAULT_FOLDER = "faultline-reports"
# The variables before any fixture has changed them. A saved failure runs with these.
PLAIN_ENVIRONMENT = pytest.StashKey[dict]()


def pytest_addoption(parser):
    parser.getgroup("faultline").addoption(
        "--faultline-out",
        default=DEFAULT_FOLDER,
        metavar="DIR",
        help="Folder for the reports of failures, relative to rootdir (default: %(default)s)",
    )


def reports_folder(config):
    return (config.rootpath / config.getoption("faultline_out")).resolve()


def pytest_collection_finish(session):
    session.config.stash[PLAIN_ENVIRONMENT] = context.environment()


def simulator_for(test):
    # The checksum separates tests that have the same name in different files.
    name = re.sub(r"[^\w-]+", "-", test.name, flags=re.ASCII)[:80].strip("-")
    folder = f"{name}-{zlib.crc32(test.nodeid.encode()):08x}"
    config = test.config
    return Simulator(
        config.rootpath,
        reports_folder(config) / folder,
        config.invocation_params.dir,
        config.stash[PLAIN_ENVIRONMENT],
    )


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
