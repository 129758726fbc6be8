"""The tarball holds a program that needs only glibc 2.34, and that runs as the normal build does.

The files of each architecture are inspected. The program of this machine's architecture also runs,
in a root that has three files of glibc and no shell, /etc or /usr. They are this machine's files,
or those in the folder that $FAULTLINE_GLIBC names.
"""

import json
import os
import pathlib
import platform
import re
import shutil
import subprocess
import tempfile
import unittest

import pytest

from support.program import DIST

pytestmark = [
    pytest.mark.nightly(every=7, day=0),
    pytest.mark.serial,
    pytest.mark.usefixtures("release"),
]


ROOT = pathlib.Path(__file__).resolve().parents[2]
ARCH = platform.machine()
GLIBC = pathlib.Path(os.environ.get("FAULTLINE_GLIBC") or f"/lib/{ARCH}-linux-gnu")
LOADERS = {"x86_64": "ld-linux-x86-64.so.2", "aarch64": "ld-linux-aarch64.so.1"}
LIBRARIES = ("libc.so.6", "libm.so.6")
NOBODY = 65534
# The unpacked tarball of each architecture.
unpacked = {}


def run(*command, status=0, stdin="", **options):
    """Returns: stdout. Fails unless the exit status is `status`."""
    ran = subprocess.run(
        command, input=stdin, capture_output=True, text=True, timeout=300, **options
    )
    assert ran.returncode == status, f"{command}: {ran.returncode}\n{ran.stdout}{ran.stderr}"
    return ran.stdout


def setUpModule():
    folder = pathlib.Path(unittest.enterModuleContext(tempfile.TemporaryDirectory()))
    for tarball in DIST.glob("faultline-*-linux-*.tar.gz"):
        run("tar", "--extract", "--file", tarball, "--directory", folder)
        name = tarball.name.removesuffix(".tar.gz")
        unpacked[name.rpartition("-")[2]] = folder / name
    assert unpacked, f"{DIST} has no tarball: run ./dev release"


def readelf(option):
    """Returns: what readelf prints for each architecture."""
    return [run("readelf", "--wide", option, top / "bin/faultline") for top in unpacked.values()]


class Files(unittest.TestCase):
    def test_each_file_has_its_checksum(self):
        checked = run("sha256sum", "--check", "SHA256SUMS", cwd=DIST)
        self.assertCountEqual([*re.findall(r"(.*): OK", checked), "SHA256SUMS"], os.listdir(DIST))

    def test_the_program_loads_only_glibc(self):
        for text in readelf("--dynamic"):
            needed = set(re.findall(r"\(NEEDED\).*\[(.*)\]", text))
            self.assertCountEqual(needed - set(LOADERS.values()), LIBRARIES)
            self.assertNotRegex(text, "RPATH|RUNPATH")

    def test_no_symbol_is_newer_than_glibc_2_34(self):
        for text in readelf("--version-info"):
            versions = re.findall(r"Name: (\S+)", text)
            self.assertTrue(versions)
            for version in versions:
                self.assertRegex(version, r"^GLIBC_2\.\d+")
                self.assertLessEqual(int(version.split(".")[1]), 34, version)

    def test_the_program_is_stripped_and_hardened(self):
        for text in readelf("--headers"):
            self.assertNotRegex(text, r"\.symtab|\.debug_")
            self.assertRegex(text, r"GNU_STACK.* RW ")
            self.assertIn("GNU_RELRO", text)
        for text in readelf("--dynamic"):
            self.assertIn("NOW PIE", text)
            self.assertNotIn("TEXTREL", text)

    def test_glibc_and_the_program_share_jemalloc(self):
        for text in readelf("--dyn-syms"):
            defined = set(re.findall(r"DEFAULT +\d+ (\w+)", text))
            self.assertLessEqual({"malloc", "calloc", "realloc", "free"}, defined)

    def test_each_library_of_the_build_has_its_licence(self):
        script = 'ROOT=$0; . "$ROOT/tools/packages.sh"; local_names $(library_packages "[^t].*")'
        libraries = run("bash", "-c", script, ROOT).split()
        sources = run("dpkg-query", "--show", "--showformat=${source:Package} ", *libraries).split()
        for top in unpacked.values():
            self.assertIn("Apache License", (top / "LICENSE").read_text())
            for name in (*sources, "common-licenses/LGPL-2.1", "common-licenses/LGPL-3"):
                self.assertTrue((top / "licenses" / name).read_bytes(), name)

    def test_the_release_has_the_source_of_the_libraries_under_the_lgpl(self):
        for top in unpacked.values():
            notice = (top / "licenses/NOTICE").read_text()
            files = run("tar", "--list", "--file", DIST / re.search(r"\S+\.tar\.gz", notice)[0])
            for name in ("libseccomp", "nettle"):
                version = re.search(rf"^  {name} +(\S+)", notice, re.M)[1]
                self.assertIn(f"{name}_{version}.dsc", files)
                self.assertRegex(files, rf"{name}_.*\.orig\.tar")


class AsRoot(unittest.TestCase):
    user = 0

    @classmethod
    def setUpClass(cls):
        if ARCH not in unpacked:
            raise unittest.SkipTest(f"there is no tarball for {ARCH}")
        cls.root = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        shutil.copytree(unpacked[ARCH], cls.root, dirs_exist_ok=True)
        for name in ("dev", "lib", "proc", "sys", "tmp", "work"):
            (cls.root / name).mkdir()
        (cls.root / "lib64").symlink_to("lib")
        (cls.root / "tmp").chmod(0o1777)
        os.chown(cls.root / "work", cls.user, cls.user)
        for name in (*LIBRARIES, LOADERS[ARCH]):
            shutil.copy(GLIBC / name, cls.root / "lib")

    def faultline(self, arguments, **options):
        # In a chroot, Linux would refuse the supervisor's user namespace.
        enter = ["bwrap", "--bind", self.root, "/", "--dev", "/dev", "--bind", "/proc", "/proc"]
        command = [*enter, "--chdir", "/work", "--clearenv", "/bin/faultline", *arguments.split()]
        return run(*command, user=self.user, group=self.user, extra_groups=[], **options)

    def test_a_seed_has_the_hash_of_the_normal_build(self):
        def hashes(output):
            return [seed["hash"] for seed in json.loads(output)["seeds"]]

        arguments = "run ../scenarios/random.toml --seeds 1..3 --json"
        normal = ROOT / "build/release/cli/faultline"
        expected = hashes(run(normal, *arguments.split(), cwd=self.root / "work"))
        self.assertEqual(len(set(expected)), 3)
        self.assertEqual(hashes(self.faultline(arguments)), expected)

    def test_an_exception_is_caught(self):
        self.faultline("run --no-such-option", status=2)

    def test_the_supervisor_has_what_it_needs(self):
        self.faultline("doctor")

    def test_a_broker_with_tls_and_logins_serves_each_compression(self):
        self.addCleanup(self.faultline, "cluster down --dir cluster")
        self.faultline("cluster up --dir cluster --brokers 1 --secure --timeout 120s")
        topic = "orders --command-config cluster/client.properties --timeout 60s"
        self.faultline(f"topic create {topic}")
        codecs = ["none", "gzip", "snappy", "lz4", "zstd"]
        for codec in codecs:
            self.faultline(f"produce {topic} --compression {codec}", stdin=codec * 100 + "\n")
        read = self.faultline(f"consume {topic} --from earliest --exit-at-end")
        self.assertCountEqual(read.split(), [codec * 100 for codec in codecs])


class AsOrdinaryUser(AsRoot):
    user = NOBODY
