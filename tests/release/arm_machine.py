"""An emulated arm64 machine with Debian's kernel and Python. Its files are in memory, and it has no
network. It runs one script and powers off."""

import lzma
import re
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
GUEST = ROOT / "build/guest-aarch64"
KERNEL = "linux-image-6.12-cloud-arm64"
PACKAGES = "busybox dash coreutils util-linux mount libseccomp2 python3 python3-confluent-kafka"
UNUSED = ("boot", "usr/lib/modules", "usr/lib/linux-image", "usr/lib/udev", "usr/share", "var")
# With -icount its clock counts instructions, so no timeout depends on how busy this machine is.
EMULATOR = (
    "qemu-system-aarch64 -machine virt -cpu neoverse-n1 -m 2G -nodefaults -display none -no-reboot "
    "-icount shift=2,sleep=off"
)
SECONDS_MAX = 1200

INIT = """#!/bin/sh -e
export PATH=/usr/bin:/usr/sbin HOME=/root LANG=C.UTF-8
mkdir -p /proc /sys /tmp /mnt /root /var/tmp
mount -t proc none /proc
mount -t sysfs none /sys
mount -t devtmpfs none /dev
mkdir /dev/pts /dev/shm
mount -t devpts none /dev/pts
mount -t tmpfs none /dev/shm
ln -s /proc/self/fd /dev/fd
ln -s fd/2 /dev/stderr
echo root:x:0:0::/root:/bin/sh > /etc/passwd
echo 127.0.0.1 localhost > /etc/hosts
busybox insmod /overlay.ko
busybox ip link set lo up
cd /work
{ sh /script < /dev/null 2>&1 && echo "status 0" || echo "status $?"; } | cat
busybox poweroff -f
"""


def append(image, folder):
    """The kernel unpacks one archive after the other."""
    names = sorted(str(path.relative_to(folder)) for path in folder.rglob("*"))
    subprocess.run(
        ["cpio", "--create", "--quiet", "--format=newc", "--owner=0:0"],
        input="\n".join(name for name in names if not name.startswith(UNUSED)).encode(),
        cwd=folder,
        stdout=image,
        check=True,
    )


def prepare():
    subprocess.run([ROOT / "tools/sysroot.sh", GUEST, KERNEL, *PACKAGES.split()], check=True)
    # Otherwise each start of Python would compile its modules in the emulator.
    modules = GUEST.glob("usr/lib/python3*")
    subprocess.run([sys.executable, "-m", "compileall", "-q", *modules], check=True)


def run(script, files):
    """Runs `script` in /work, which holds `files`: a dictionary from names to paths on this
    machine. Returns: the exit status, and stdout and stderr together. Requires: prepare()."""
    (kernel,) = GUEST.glob("boot/vmlinuz-*")
    (overlay,) = GUEST.glob("usr/lib/modules/*/kernel/fs/overlayfs/overlay.ko.xz")
    contents = {f"work/{name}": path.read_bytes() for name, path in files.items()} | {
        "init": INIT.encode(),
        "script": script.encode(),
        "overlay.ko": lzma.decompress(overlay.read_bytes()),
    }
    with tempfile.TemporaryDirectory(prefix="faultline-arm-") as folder:
        own, image, console = (Path(folder, name) for name in ("own", "image", "console"))
        for name, content in contents.items():
            (own / name).parent.mkdir(parents=True, exist_ok=True)
            (own / name).write_bytes(content)
            (own / name).chmod(0o755)
        with image.open("wb") as archive:
            append(archive, GUEST)
            append(archive, own)

        command = ["timeout", "--foreground", str(SECONDS_MAX), *EMULATOR.split()]
        command += ["-kernel", kernel, "-initrd", image, "-serial", f"file:{console}"]
        command += ["-append", "console=ttyAMA0 loglevel=1 panic=-1 cryptomgr.notests"]
        subprocess.run(command, stdin=subprocess.DEVNULL)
        text = console.read_text(errors="replace")

    ended = re.search(r"(.*)^status (\d+)$", text, re.S | re.M)
    assert ended, f"the machine has failed, or took over {SECONDS_MAX} s:\n{text}"
    return int(ended[2]), ended[1]
