"""Tests what tools/packages.sh, the set-up of ./dev, does on systems other than this machine's."""

import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
BASH = shutil.which("bash")


class Setup(unittest.TestCase):
    def on_system(self, system, command, **versions):
        """Runs the command with a PATH that has only the basic tools, and a program for each of the
        `versions`, which prints that version."""
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for tool in ("grep", "sed", "sort"):
            (folder / tool).symlink_to(shutil.which(tool))
        for name, version in versions.items():
            (folder / name).write_text(f"#!/bin/sh\necho {name} version {version}\n")
            (folder / name).chmod(0o755)

        script = f"""set -euo pipefail; say() {{ echo "$*" >&2; }}
            . "$ROOT/tools/packages.sh"; SYSTEM={system}; {command}"""
        return subprocess.run(
            [BASH, "-c", script], env={"PATH": folder, "ROOT": ROOT}, capture_output=True, text=True
        )

    def test_each_known_system_gets_its_own_package_names(self):
        for system, expected, unexpected in (
            ("debian-12", {"libboost1.81-dev", "catch2", "chromium"}, "libcatch2-dev"),
            ("debian-13", {"libboost-context-dev", "libcatch2-dev", "chromium"}, "catch2"),
            ("ubuntu-24.04", {"libboost-context-dev", "catch2", "chromium-browser"}, "chromium"),
        ):
            command = 'is_known_system; local_names "${BUILD_PACKAGES[@]}" "${TEST_PACKAGES[@]}"'
            names = set(self.on_system(system, command).stdout.split())
            self.assertLessEqual(expected, names, system)
            self.assertNotIn(unexpected, names, system)

    def test_another_system_gets_a_list_with_minimum_versions(self):
        tools = {"cmake": "3.22.1", "ninja": "1.11.1", "c++": "11.4.0"}
        done = self.on_system("fedora-41", 'need "${BUILD_PACKAGES[@]}"', **tools)
        self.assertEqual(done.returncode, 2)
        for line in ("CMake 3.25 or newer", "g++ 12 or newer", "pkg-config", "Boost 1.81 or newer"):
            self.assertIn(line, done.stderr)
        self.assertNotIn("Ninja", done.stderr)

    def test_programs_that_only_tests_need_do_not_stop_the_build(self):
        tools = {"cmake": "4.0.1", "ninja": "1.12.0", "clang++": "20.1.2", "pkg-config": "2.3.0"}
        done = self.on_system("arch-", 'need "${BUILD_PACKAGES[@]}" kcat postgresql', **tools)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(set(done.stderr.splitlines()[1:]), {"  kcat", "  PostgreSQL 15 or newer"})


unittest.main(argv=sys.argv[:1])
