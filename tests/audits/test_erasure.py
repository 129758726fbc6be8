"""Proves that the servers' code can destroy bytes only through runtime/erase.h.

Each component of a server must have the definition that marks server code. With that definition,
each destructive call must fail to compile. As a control, all calls must compile without it.
"""

import subprocess

from support.program import ROOT, build_description

SERVERS = ("broker/", "zookeeper/", "lib/quorum/")
MARK = "FAULTLINE_SERVER_CODE"
CALLS = (
    'disk.remove("a", {})',
    'disk.remove_directory("a", {})',
    'disk.rename("a", "b", {})',
    "file.truncate(0, {})",
    'remove_tree(disk, "a", {})',
)


def refused_calls(*options):
    """Returns the calls about which the compiler complains. Call number N is on line N + 3."""
    source = '#include "runtime/disk.h"\nvoid f(faultline::Disk& disk, faultline::File& file) {\n'
    source += "".join(f"(void){call};\n" for call in CALLS) + "}\n"
    command = [build_description()["compiler"], "-std=c++23", "-fsyntax-only", f"-I{ROOT}/lib"]
    command += [*options, "-x", "c++", "-"]
    said = subprocess.run(command, input=source, capture_output=True, text=True).stderr
    return [call for line, call in enumerate(CALLS, 3) if f"<stdin>:{line}:" in said]


def test_each_component_of_a_server_is_marked():
    servers = [
        one for one in build_description()["components"] if one["folders"].startswith(SERVERS)
    ]
    assert servers
    assert [one["folders"] for one in servers if MARK not in one["definitions"]] == []


def test_marked_code_cannot_make_a_destructive_call():
    assert refused_calls(f"-D{MARK}") == list(CALLS)


def test_other_code_can():
    assert refused_calls() == []
