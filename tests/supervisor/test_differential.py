"""Tests that small programs get the same results on Linux and under the
supervisor."""

import os
import platform
import re
import struct
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from support.program import BUILD

# This file imports nothing of pytest, because it also runs in an emulated machine without it.
SUPERVISE = os.environ.get("FAULTLINE_SUPERVISE") or str(BUILD / "tests/supervisor/supervise")
RECORD = [sys.executable, "-B", str(Path(__file__).with_name("record.py"))]
PAGE = Path(__file__).resolve().parents[2] / "docs/reference/generated/system-calls.md"


def recorded(*command):
    lines = subprocess.run(
        command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, check=True
    ).stdout.splitlines()
    return dict(line.split(" ", 1) for line in lines)


def supervised_text(*command):
    return subprocess.run([SUPERVISE, *command], capture_output=True, text=True, timeout=100)


class Differential(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.on_linux = recorded(*RECORD, "/dev/shm")

    def compare(self, supervised):
        for name, seen in self.on_linux.items():
            with self.subTest(name):
                self.assertNotIn("BROKEN", seen)
                self.assertEqual(supervised[name], seen)

    def test_in_memory(self):
        self.compare(recorded(SUPERVISE, *RECORD, "/tmp"))

    def test_on_the_simulated_disk(self):
        self.compare(recorded(SUPERVISE, "--disk", *RECORD, "/dev/shm/data"))

    def test_each_handled_call_has_a_test(self):
        handled = set(
            re.findall(r"`(\w+)`", " ".join(re.findall(r"^\| handled .*", PAGE.read_text(), re.M)))
        )
        self.assertIn("futex", handled)
        self.assertEqual(handled - set(re.findall(r"\w+", " ".join(self.on_linux.values()))), set())


class Host(unittest.TestCase):
    def beside_mounts(self, script):
        """Runs a script in namespaces of its own. /mnt stands for /run, and the working directory
        has a mount below it."""
        prepare = (
            "mount -t tmpfs none /mnt; mkdir -p /mnt/own/cache; cd /mnt/own; mount -t tmpfs none "
            "cache; "
        )
        return subprocess.run(
            [
                "unshare",
                "--map-root-user",
                "--mount",
                "--ipc",
                "sh",
                "-c",
                prepare + script,
                SUPERVISE,
                sys.executable,
            ],
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=100,
        ).stdout

    def test_a_directory_with_a_mount_below_it_is_writable_and_private(self):
        show = "cat a cache/a"
        seen = self.beside_mounts(
            f"echo 1 | tee a > cache/a; $0 sh -c 'echo 2 | tee -a a >> cache/a; {show}'; {show}"
        )
        self.assertEqual("".join(seen.split()), "121211")

    def test_pipes_and_ipc_objects_are_out_of_reach(self):
        seen = self.beside_mounts(
            "mkfifo ../pipe; exec 3<> ../pipe; ipcmk -Q; $0 sh -c 'echo x > ../pipe; ipcs -q'"
        )
        self.assertIn("Permission denied", seen)
        self.assertNotIn("0x", seen)

    def test_only_harmless_devices_can_be_opened(self):
        harmless = ["null", "zero", "full", "random", "urandom", "ptmx", "stderr"]
        script = "for name; do test -e /dev/$name && true < /dev/$name && echo $name; done"
        done = supervised_text(
            "sh", "-c", script, "sh", *harmless, "kmsg", "fuse", "net/tun", "loop0"
        )
        self.assertEqual(done.stdout.split(), harmless)

    def test_sockets_are_out_of_reach(self):
        make = "import os, socket, sys; s = socket.socket(socket.AF_UNIX)"
        for path in "../socket", "socket", "cache/socket":
            listen = (
                f"{make}; s.bind('{path}'); s.listen(); os.spawnv(os.P_WAIT, sys.argv[1], "
                "sys.argv[1:])"
            )
            connect = f"{make}; print(s.connect_ex('{path}') == 0)"
            seen = self.beside_mounts(
                f'for each in "" $0; do $1 -c "{listen}" $each $1 -c "{connect}"; rm {path}; done'
            )
            self.assertEqual(seen.split(), ["True", "False"])


class Spinning(unittest.TestCase):
    def test_a_thread_that_spins_lets_the_holder_of_its_lock_run(self):
        done = supervised_text(
            sys.executable,
            "-c",
            """
import ctypes, threading
libc, lock = ctypes.CDLL(None), ctypes.byref(ctypes.c_int())
libc.pthread_spin_init(lock, 0)
libc.pthread_spin_lock(lock)
threading.Timer(0.002, libc.pthread_spin_unlock, [lock]).start()
libc.pthread_spin_lock(lock)
""",
        )
        self.assertEqual(done.returncode, 0, done.stderr)


class CycleCounter(unittest.TestCase):
    def test_it_counts_simulated_nanoseconds(self):
        kernel = tuple(map(int, re.findall(r"\d+", platform.release())[:2]))
        if platform.machine() == "aarch64" and kernel < (6, 12):
            self.skipTest("this kernel cannot trap the counter")
        function = {
            "x86_64": "0f31 48c1e220 4809d0 c3",  # rdtsc; shl $32, %rdx; or %rdx, %rax; ret
            "aarch64": "40e03bd5 c0035fd6",  # mrs x0, cntvct_el0; ret
        }[platform.machine()]
        script = f"""
import ctypes, mmap, time
code = mmap.mmap(-1, 16, prot=mmap.PROT_READ | mmap.PROT_WRITE)
code.write(bytes.fromhex("{function}"))
address = ctypes.addressof(ctypes.c_char.from_buffer(code))
ctypes.CDLL(None).mprotect(ctypes.c_void_p(address), 16, mmap.PROT_READ | mmap.PROT_EXEC)
counter = ctypes.CFUNCTYPE(ctypes.c_long)(address)
before = counter()
time.sleep(1000)
print(round((counter() - before) / 1e9))
"""
        self.assertEqual(supervised_text(sys.executable, "-c", script).stdout, "1000\n")


class RandomDevice(unittest.TestCase):
    @unittest.skipUnless(platform.machine() == "x86_64", "libstdc++ asks the kernel here")
    def test_the_preloaded_vdso_makes_it_deterministic(self):
        script = (
            "import ctypes; draw = ctypes.CDLL(None)._ZNSt13random_device9_M_getvalEv\n"
            "print(draw(), draw())"
        )
        command = "env", "LD_PRELOAD=/dev/shm/.vdso", sys.executable, "-c", script
        first, second = (supervised_text(*command).stdout.split() for _ in range(2))
        self.assertEqual(len(set(first)), 2)
        self.assertEqual(first, second)


class ProgramOf32Bits(unittest.TestCase):
    def setUp(self):
        """Writes a program for i386 or Arm that only exits. The layout is that of elf(5)."""
        machine, flags, text = {
            "x86_64": (3, 0, "b801000000 31db cd80"),
            "aarch64": (40, 0x5000000, "0170a0e3 0000a0e3 000000ef"),
        }[platform.machine()]
        base, code = 0x8048000, bytes.fromhex(text)
        header = struct.pack(
            "<16s2H5I3H6x", b"\x7fELF\1\1\1", 2, machine, 1, base + 84, 52, 0, flags, 52, 32, 1
        )
        segment = struct.pack("<8I", 1, 0, base, base, 84 + len(code), 84 + len(code), 5, 4096)
        self.program = Path(self.enterContext(tempfile.TemporaryDirectory())) / "program"
        self.program.write_bytes(header + segment + code)
        self.program.chmod(0o755)

        try:
            subprocess.run([self.program], check=True)
        except (OSError, subprocess.CalledProcessError):
            self.skipTest("this machine runs no 32-bit programs")

    def test_as_a_child_it_fails_and_the_run_goes_on(self):
        done = supervised_text("sh", "-c", "$0 || echo failed", self.program)
        self.assertEqual((done.returncode, done.stdout), (0, "failed\n"))

    def test_as_the_command_it_is_refused_with_the_reason(self):
        self.assertIn("only 64-bit programs", supervised_text(self.program).stderr)
