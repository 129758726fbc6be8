"""Podman without a registry. It needs root and Debian 12.

The engine, its containers and their clients run in namespaces of their own. So they change no
firewall rule of this machine, take none of its ports, and reach no other machine."""

import contextlib
import fcntl
import json
import os
import re
import subprocess
import zlib

from package.debian_root import cached, minimal_root, proxy_variables, run, wait_for
from support.program import ROOT, faultline

HOME = ROOT / "build/containers"
BASE = "docker.io/library/debian:12"
# Some modules of Testcontainers read the tag as a version of Confluent's.
IMAGE = "localhost/faultline:8.0.0"
NETWORK = "test_default"
CONDA_PACKAGES = ("docker-compose", "nodejs=22")

# crun refuses hybrid cgroups, and Podman's default limits are more than a container may grant.
CONTAINERS_CONF = """
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
exit_command_delay = 30
lock_type = "file"
[network]
network_backend = "netavark"
network_config_dir = "/run/networks"
[containers]
default_ulimits = ["nofile=16384:16384", "nproc=4096:4096"]
http_proxy = false
log_driver = "k8s-file"
"""
STORAGE_CONF = f"""
[storage]
driver = "overlay"
graphroot = "{HOME}/storage"
runroot = "/run/storage"
"""
VARIABLES = {
    "CONTAINERS_CONF": f"{HOME}/containers.conf",
    "CONTAINERS_STORAGE_CONF": f"{HOME}/storage.conf",
    "DOCKER_HOST": "unix:///run/podman.sock",
    "IMAGE": IMAGE,
    "PATH": f"{os.environ['PATH']}:/usr/sbin",
    "TESTCONTAINERS_CHECKS_DISABLE": "true",
    "TESTCONTAINERS_CONNECTION_MODE": "docker_host",
    "TESTCONTAINERS_HOST_OVERRIDE": "127.0.0.1",
    "TESTCONTAINERS_RYUK_DISABLED": "true",
}
# Podman's name server stalls all lookups while it waits for an outside one, so it must know none.
SERVICE = """
mount --bind /dev/null /etc/resolv.conf
mount -t tmpfs none /run
ip link set lo up
exec podman system service --time 0 "$DOCKER_HOST"
"""


def made_once(name, recipe, make):
    """Returns a folder that `make` has filled. It is made again when `recipe` changes."""
    folder, stamp = HOME / name, HOME / f"{name}.recipe"
    if not stamp.exists() or stamp.read_text() != repr(recipe):
        run("rm", "-rf", folder, stamp)
        make(folder)
        stamp.write_text(repr(recipe))
    return folder


def conda_programs():
    """Debian 12's Compose and Node.js are too old."""
    create = "micromamba create --yes --override-channels --channel conda-forge --prefix".split()
    return made_once("conda", CONDA_PACKAGES, lambda to: run(*create, to, *CONDA_PACKAGES)) / "bin"


def base_root(package):
    """Stands for debian:12. The image is built without a network, so this root already has the
    Debian packages that the Containerfile would download."""
    depends = run("dpkg-deb", "--field", package, "Depends")
    names = " ".join([*re.findall(r"(?:^|, )([^\s,]+)", depends), "netcat-openbsd", "tini"])
    minimal = minimal_root()

    def make(root):
        run("cp", "--archive", minimal.path, root.path)
        run("cp", "/etc/hosts", root.path / "etc")
        script = f"""apt-get update; apt-get install --yes --no-install-recommends {names}
            apt-get clean; rm -r /var/lib/apt/lists/* /etc/apt/sources.list /etc/hosts"""
        run("chroot", root.path, "sh", "-ec", script, env=os.environ | proxy_variables())

    return cached(f"image-{zlib.crc32(names.encode()):08x}", make)


@contextlib.contextmanager
def namespaces_of(pid):
    """Yields a command that enters the namespaces which the process has now. Podman copies a file
    by moving a thread into the container for good. If that is its main thread, /proc/PID/ns names
    the container from then on."""
    with open(f"/proc/{pid}/ns/net") as net, open(f"/proc/{pid}/ns/mnt") as mount:
        own = f"/proc/{os.getpid()}/fd"
        yield "nsenter", f"--net={own}/{net.fileno()}", f"--mount={own}/{mount.fileno()}"


class Engine:
    def __init__(self, enter):
        self.enter = enter

    def run(self, *command, variables=None, **options):
        """Runs a command where the published ports are. Returns: its stdout."""
        variables = VARIABLES | (variables or {})
        return faultline(*command, program=self.enter, variables=variables, **options).stdout

    def podman(self, *words, **options):
        return self.run("podman", *words, **options).strip()

    def inspect(self, name):
        return json.loads(self.podman("inspect", name))[0]

    def log(self, name):
        return self.run("sh", "-c", 'podman logs "$0" 2>&1', name)

    def build_image(self, program):
        context = made_once(
            "package",
            (program, os.stat(program).st_mtime_ns),
            lambda folder: run(ROOT / "packaging/build.sh", program, folder),
        )
        run("rm", "-r", context / "container")
        run("cp", "--archive", ROOT / "packaging/container", context)

        root = base_root(next(context.glob("*.deb"))).path
        load = ("sh", "-c", 'tar -C "$0" -c . | podman import --change "ENV PATH=$2" - "$1"')
        path = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
        made_once("base", root, lambda _: self.run(*load, root, BASE, path))
        file = ROOT / "packaging/Containerfile"
        self.podman("build", "--pull-never", "--network=none", "-f", file, "-t", IMAGE, context)
        self.podman("image", "prune", "--force")

    def check_health(self):
        """Runs the health checks that have not succeeded yet, because Podman leaves that to
        systemd. Returns: whether there were none."""
        states = (f"--filter=health={state}" for state in ("starting", "unhealthy"))
        names = self.podman("ps", "--quiet", *states).split()
        for name in names:
            self.podman("healthcheck", "run", name, status=None)
        return not names

    def pin_bridge(self):
        """netavark 1.4 lets the bridge's MAC address change as containers come and go. The others
        then cannot reach the name server until their ARP entry expires, which takes 40 seconds."""
        # The bridge exists only while the network has a running container.
        self.podman("run", "--detach", f"--network={NETWORK}", IMAGE, "sleep", "1h")
        bridge = self.podman("network", "inspect", NETWORK, "--format={{.NetworkInterface}}")
        self.run("ip", "link", "set", bridge, "address", "02:00:00:00:00:01")

    def compose_up(self, file, *arguments, variables=None):
        """Returns when the containers are started, and those with a health check are healthy."""
        compose = conda_programs() / "docker-compose"
        if NETWORK not in self.podman("network", "ls", "--quiet").split():
            self.run(compose, "-p", "test", "-f", file, "create", variables=variables)
            self.pin_bridge()
        command = (*self.enter, compose, "-p", "test", "-f", file, "up", "--detach", *arguments)
        with subprocess.Popen(command, env=os.environ | VARIABLES | (variables or {})) as up:
            try:
                wait_for("Compose", lambda: self.check_health() and up.poll() is not None)
            finally:
                up.kill()
        assert up.returncode == 0
        wait_for("the health checks", self.check_health)

    def clear(self):
        self.podman("rm", "--all", "--force", "--time=0")
        self.podman("volume", "prune", "--force")
        self.podman("network", "prune", "--force")


@contextlib.contextmanager
def engine_with_image(program):
    HOME.mkdir(parents=True, exist_ok=True)
    with open(HOME / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        (HOME / "containers.conf").write_text(CONTAINERS_CONF)
        (HOME / "storage.conf").write_text(STORAGE_CONF)
        command = ("unshare", "--net", "--mount", "sh", "-ec", SERVICE)
        with contextlib.ExitStack() as stack:
            # An interrupt must not end the service before its containers are removed.
            service = subprocess.Popen(command, env=os.environ | VARIABLES, start_new_session=True)
            stack.enter_context(service)
            stack.callback(service.terminate)
            socket = f"/proc/{service.pid}/root/run/podman.sock"
            wait_for("Podman", lambda: service.poll() is not None or os.path.exists(socket))
            engine = Engine(stack.enter_context(namespaces_of(service.pid)))
            engine.clear()
            stack.callback(engine.clear)
            engine.build_image(program)
            yield engine
