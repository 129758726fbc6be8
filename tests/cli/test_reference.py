"""Tests what the program says about itself: the man pages, completion, and its readiness for
systemd."""

import os
import pathlib
import re
import socket
import subprocess
import tempfile
import unittest

import pytest

from support.program import FAULTLINE, ROOT, faultline


def output_of(*words):
    return faultline(*words).stdout


def commands(path=()):
    """Yields the words and the --help of each command, as the parser's own help lists them."""
    text = output_of(*path, "--help")
    yield path, text
    listed = text.partition("\nSubcommands:\n")[2].split("\n\n")[0] if path else text
    for name in re.findall(r"^  ([a-z][\w-]*)  ", listed, re.M):
        yield from commands((*path, name))


def options_in(help_text):
    return [
        name
        for names in re.findall(r"^  (-[\w,-]+)", help_text, re.M)
        for name in names.split(",")
        if name != "-h"
    ]


def completions(line):
    return [found.split("\t")[0] for found in output_of("complete", line).splitlines()]


class Reference(unittest.TestCase):
    @pytest.mark.needs("app")
    @pytest.mark.ci
    def test_the_manual_and_the_completion_have_every_command_and_option_of_the_help(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        output_of("reference", "manual", folder)
        found = dict(commands())
        self.assertIn("--partitions", options_in(found["topic", "create"]))
        for path, text in found.items():
            words = ["faultline", *path]
            page = pathlib.Path(folder, "-".join(words[:2]) + ".1").read_text().replace("\\-", "-")
            section = page.split(f".SS {' '.join(words)}\n")[1] if len(path) > 1 else page
            offered = completions(" ".join(words) + " -")
            for option in options_in(text):
                self.assertIn(option, offered, words)
                self.assertTrue(
                    option == "--help" or option in section.split("\n.SS ")[0], (words, option)
                )
            if path:
                self.assertIn(path[-1], completions(" ".join(words[:-1]) + " "))

    def test_completion_follows_the_words_before_the_cursor(self):
        for line, expected in {
            "faultline  topic cr": ["create"],
            "faultline config get -b somewhere to": ["topic"],
            "faultline config get topic to": [],
            "faultline zookeeper --data imp": [],  # a file name
            "faultline zookeeper --data import --li": ["--listen"],
            "faultline app -- python3 --he": [],
            "faultline compl": [],  # hidden
            "faultline": [],
        }.items():
            self.assertEqual(completions(line), expected, line)


class Readiness(unittest.TestCase):
    def test_both_servers_start_with_the_installed_settings_and_notify_systemd_when_ready(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        servers = (
            ("broker", "server.properties", f"{folder}/notify"),
            ("zookeeper", "zoo.cfg", f"@{folder}"),
        )
        for command, file, name in servers:
            manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
            manager.bind(re.sub("^@", "\0", name))
            manager.settimeout(60)
            arguments = [
                "--config",
                ROOT / "packaging/etc" / file,
                "--data",
                f"{folder}/{command}",
                "--listen",
                "127.0.0.1:0",
            ]
            server = self.enterContext(
                subprocess.Popen(
                    [FAULTLINE, command, *arguments],
                    stdout=subprocess.PIPE,
                    env=os.environ | {"NOTIFY_SOCKET": name},
                )
            )
            self.addCleanup(server.kill)
            self.assertEqual(manager.recv(100), b"READY=1")
            os.set_blocking(server.stdout.fileno(), False)  # the line must be there already
            port = re.search(rb" ready on \S+:(\d+)", server.stdout.read())[1]
            socket.create_connection(("127.0.0.1", int(port))).close()
