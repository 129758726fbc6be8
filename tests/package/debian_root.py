"""Clean Debian 12 roots, and commands inside them.

systemd-nspawn makes every mount in a namespace of its own. So no mount is left on this machine, and
a root can be deleted.
"""

import contextlib
import fcntl
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time

CACHE = pathlib.Path(__file__).resolve().parents[2] / "build" / "debian-roots"
COMMAND_SECONDS = 600
PATH = "/usr/sbin:/usr/bin:/sbin:/bin"

# A shell starts a job in the background with SIGINT ignored. The commands of the tests would
# inherit that, and some tests interrupt them.
signal.signal(signal.SIGINT, signal.default_int_handler)


def run(*command, status=0, **options):
    """Returns: stdout and stderr together. Fails unless the exit status is `status`; None accepts
    any."""
    ran = subprocess.run(
        list(map(str, command)),
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=COMMAND_SECONDS,
        **options,
    )
    assert status in (None, ran.returncode), (
        f"{command}: status {ran.returncode}, not {status}\n{ran.stdout}"
    )
    return ran.stdout


def wait_for(what, condition):
    """Returns: the first true result of `condition`."""
    deadline = time.monotonic() + 120
    while not (result := condition()):
        assert time.monotonic() < deadline, f"waited in vain for {what}"
        time.sleep(0.1)
    return result


def mirror():
    """The mirror from which this machine gets Debian 12. Without one, debootstrap takes its
    default."""
    return run(
        "apt-get", "indextargets", "--format", "$(REPO_URI)", "Codename: bookworm", "Origin: Debian"
    ).split()[:1]


def proxy_variables():
    """This machine's proxy for apt, as environment variables, so that no root stores it."""
    found = {
        name: os.environ[name]
        for name in ("http_proxy", "https_proxy", "no_proxy")
        if name in os.environ
    }
    for scheme in ("http", "https"):
        if proxy := run(
            "apt-config", "dump", "--no-empty", "--format", "%v%n", f"Acquire::{scheme}::Proxy"
        ).split():
            found[f"{scheme}_proxy"] = proxy[0]
    return found


class Root:
    def __init__(self, path):
        self.path = path

    def nspawn(self, *arguments):
        # Where systemd does not run, nspawn cannot ask it for a unit.
        unit = [] if os.path.isdir("/run/systemd/system") else ["--keep-unit"]
        return [
            "systemd-nspawn",
            "--quiet",
            "--register=no",
            *unit,
            f"--directory={self.path}",
            *arguments,
        ]

    def shell(self, script, *options):
        """Runs `script` as root, with this machine's network."""
        variables = proxy_variables()
        command = self.nspawn(
            "--pipe", "--bind-ro=/etc/hosts", *(f"--setenv={name}" for name in variables), *options
        )
        # otherwise nspawn hides the root's /tmp under an empty one
        keeps_tmp = {"SYSTEMD_NSPAWN_TMPFS_TMP": "0"}
        return run(*command, "sh", "-ec", script, env=os.environ | variables | keeps_tmp)

    @contextlib.contextmanager
    def started(self, *arguments):
        """Runs a first process with a network of its own, which has only the loopback interface.
        Yields: a Container."""
        (self.path / "etc/hosts").write_text("127.0.0.1 localhost\n")
        with tempfile.NamedTemporaryFile("w+") as log:
            command = self.nspawn(
                "--private-network", "--pipe", "--kill-signal=SIGKILL", *arguments
            )
            process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
            try:
                yield Container(process, pathlib.Path(log.name))
            finally:
                process.terminate()
                process.wait()


class Container:
    def __init__(self, process, log):
        self.process = process
        self.log = log

    def first_process(self, name):
        """Waits until the container's process 1 is the program `name`. Returns: its id on this
        machine."""

        def find():
            assert self.process.poll() is None, f"the container has ended:\n{self.log.read_text()}"
            return run("pgrep", "--parent", self.process.pid, "--exact", name, status=None).strip()

        self.pid = int(wait_for(name, find))
        return self.pid

    def shell(self, script, status=0):
        """Runs `script` as root beside the first process."""
        return run(
            "nsenter",
            f"--target={self.pid}",
            "--all",
            "--root",
            "--wd",
            "bash",
            "-ec",
            script,
            status=status,
            env={
                "PATH": PATH,
                "HOME": "/root",
                "LANG": "C.UTF-8",
                "DEBIAN_FRONTEND": "noninteractive",
            },
        ).strip()


def cached(name, make):
    """A root that `make` fills once. It gets its name when it is complete. All callers share one
    lock, so `make` must not ask for another root."""
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (CACHE / name).exists():
            print(f"making the root {CACHE / name}", file=sys.stderr, flush=True)
            unfinished = CACHE / "unfinished"
            shutil.rmtree(unfinished, ignore_errors=True)
            make(Root(unfinished))
            unfinished.rename(CACHE / name)
    return Root(CACHE / name)


def minimal_root():
    """Only the packages that every Debian system has, like the container image debian:12."""

    def make(root):
        run(
            "unshare",
            "--mount",
            "debootstrap",
            "--variant=minbase",
            "bookworm",
            root.path,
            *mirror(),
            env=os.environ | proxy_variables(),
        )
        root.shell("apt-get clean")

    return cached("minimal", make)


def root_with(*packages):
    minimal = minimal_root()

    def make(root):
        run("cp", "--archive", minimal.path, root.path)
        root.shell(
            f"apt-get update; apt-get install --yes --no-install-recommends {' '.join(packages)}; "
            "apt-get clean",
            "--setenv=DEBIAN_FRONTEND=noninteractive",
        )

    return cached("+".join(packages), make)


@contextlib.contextmanager
def copy_of(root):
    with tempfile.TemporaryDirectory(dir=CACHE) as folder:
        run("cp", "--archive", "--reflink=auto", root.path, f"{folder}/faultline-test")
        yield Root(pathlib.Path(folder, "faultline-test"))
