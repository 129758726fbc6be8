"""Proves that the servers' code can destroy bytes only through runtime/erase.h.

  forbidden_erasure.py COMPILER SOURCE_TREE FILE
      FILE: folder, TAB, compile definitions, a component a line

Each component of a server must have the definition that marks server code. With that definition,
each destructive call must fail to compile. As a control, all calls must compile without it.
"""

import pathlib
import subprocess
import sys

SERVERS = ("broker/", "zookeeper/", "lib/quorum/")
MARK = "FAULTLINE_SERVER_CODE"
CALLS = (
    'disk.remove("a", {})',
    'disk.remove_directory("a", {})',
    'disk.rename("a", "b", {})',
    "file.truncate(0, {})",
    'remove_tree(disk, "a", {})',
)


def refused_calls(compiler, tree, *options):
    """Returns the calls about which the compiler complains. Call number N is on line N + 3."""
    source = '#include "runtime/disk.h"\nvoid f(faultline::Disk& disk, faultline::File& file) {\n'
    source += "".join(f"(void){call};\n" for call in CALLS) + "}\n"
    command = [compiler, "-std=c++20", "-fsyntax-only", f"-I{tree}/lib", *options, "-x", "c++", "-"]
    said = subprocess.run(command, input=source, capture_output=True, text=True).stderr
    return [call for line, call in enumerate(CALLS, 3) if f"<stdin>:{line}:" in said]


def main(compiler, tree, file):
    components = [line.split("\t") for line in pathlib.Path(file).read_text().splitlines()]
    servers = [(folder, marks) for folder, *marks in components if folder.startswith(SERVERS)]
    wrong = [
        f"{folder} is not marked as server code" for folder, marks in servers if MARK not in marks
    ]
    refused = refused_calls(compiler, tree, f"-D{MARK}")
    wrong += [f"a server can call {call}" for call in CALLS if call not in refused]
    wrong += [f"{call} does not compile anywhere" for call in refused_calls(compiler, tree)]
    print("\n".join(wrong) or f"{len(servers)} components cannot make {len(CALLS)} kinds of calls")
    return 1 if wrong or not servers else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
