"""Machines on one network, made of namespaces, for test_guide.py. This needs root privileges.

Each machine has its own network, host name and mounts, and writes to /etc, /usr and /var into a
layer of its own. A process holds the namespaces, so nothing is left when that process has ended.
stand_ins.sh replaces the programs that need systemd or sshd.
"""

import os
import pathlib
import signal
import subprocess

HERE = pathlib.Path(__file__).resolve().parent
ADDRESSES = {"admin": "10.0.0.9", "kafka1": "10.0.0.1", "kafka2": "10.0.0.2", "kafka3": "10.0.0.3"}

BOOT = """
set -e
hostname $NAME
mount -t tmpfs tmpfs $LAYERS
for top in etc usr var; do
  mkdir $LAYERS/$top $LAYERS/$top.work
  mount -t overlay overlay -o lowerdir=/$top,upperdir=$LAYERS/$top,workdir=$LAYERS/$top.work /$top
done
mkdir $LAYERS/home /var/lib/faultline
mount -t tmpfs -o size=200m,mode=0755 tmpfs /var/lib/faultline
echo "$HOSTS" > $LAYERS/hosts
mount --bind $LAYERS/hosts /etc/hosts
for name in apt-get systemctl journalctl scp; do install $STAND_INS /usr/local/sbin/$name; done
ip link set lo up
echo booted
exec sleep infinity
"""


class Machines:
    """`admin` and three brokers. The data directory of each one is on a disk of 200 MiB."""

    def __init__(self, folder, program):
        self.folder = pathlib.Path(folder)
        self.holders = {}
        self.environment = {
            "PATH": "/usr/local/sbin:/usr/sbin:/usr/bin",
            "MACHINES": str(folder),
            "PROGRAM": str(program),
            "PACKAGING": str(HERE.parents[2] / "packaging"),
            "STAND_INS": str(HERE / "stand_ins.sh"),
            "HOSTS": "127.0.0.1 localhost\n"
            + "\n".join(f"{address} {name}" for name, address in ADDRESSES.items()),
        }

    def boot(self, name):
        """Starts an empty machine. `admin` has the bridge, and must be the first."""
        layers = self.folder / name
        layers.mkdir(exist_ok=True)
        holder = subprocess.Popen(
            ["unshare", "--net", "--mount", "--uts", "sh", "-c", BOOT],
            stdout=subprocess.PIPE,
            env={**self.environment, "NAME": name, "LAYERS": str(layers)},
        )
        self.holders[name] = holder
        with holder.stdout:
            assert holder.stdout.readline() == b"booted\n", f"{name} has not booted"
        (self.folder / f"{name}.pid").write_text(str(holder.pid))
        if name == "admin":
            self.must("admin", "ip link add eth0 type bridge")
        else:
            self.must(
                "admin",
                f"ip link add {name} master eth0 up type veth peer name eth0 netns {holder.pid}",
            )
        self.must(name, f"ip address add {ADDRESSES[name]}/24 dev eth0 && ip link set eth0 up")

    def destroy(self, name):
        """Pulls the cable, so that the peers hear nothing more, and then ends all processes and
        files of the machine."""
        holder = self.holders[name]
        if name != "admin":
            self.run("admin", f"ip link delete {name}")
        network = os.readlink(f"/proc/{holder.pid}/ns/net")
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            try:
                if os.readlink(process / "ns/net") == network:
                    os.kill(int(process.name), signal.SIGKILL)
            except OSError:
                pass  # It has ended meanwhile.
        self.holders.pop(name).wait()

    def run(self, name, command):
        """Runs a command as root in its home, after ~/.profile. Returns the exit status, and stdout
        and stderr together."""
        home = self.folder / name / "home"
        done = subprocess.run(
            [
                "nsenter",
                "--target",
                str(self.holders[name].pid),
                "--net",
                "--mount",
                "--uts",
                "bash",
                "-c",
                f"cd; [ ! -f .profile ] || . ./.profile\n{command}",
            ],
            env={**self.environment, "HOME": str(home)},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=120,
        )
        return done.returncode, done.stdout

    def must(self, name, command):
        status, output = self.run(name, command)
        assert status == 0, f"{name}: {command}: {output}"
