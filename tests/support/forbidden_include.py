"""Proves that the compiler enforces the allowed dependencies between the folders.

The rules below are written down a second time, apart from the DEPS in the CMake files, so that a
DEPS which allows too much is found. The compiler gets just the include folders of a component, and
is asked for a header of every folder that the component must not see: it must find none. One header
represents its folder, since all headers of a folder are in one include root. As a control, it has
to find one of the component's own headers.

  forbidden_include.py --compiler CXX --source TREE --includes FILE
      FILE: folder, TAB, include folders, a component a line
  forbidden_include.py --compiler CXX --self-test
      a component that sees too much, and one that sees nothing
"""

import argparse
import pathlib
import re
import subprocess
import sys
import tempfile

# What a folder must not see, by the start of the other folder's path. The longest start that fits a
# folder counts for it, together with what PURE adds.
ABOVE = ["app", "checkers", "harness", "reports", "cli", "tests"]
SERVICES = ["broker", "zookeeper"]
MUST_NOT_SEE = {
    "base": ["codec", "runtime", "sim", "quorum", *SERVICES, *ABOVE],
    "codec": ["runtime", "sim", "quorum", *SERVICES, *ABOVE],
    "runtime": ["runtime/asio", "sim", "codec", "quorum", *SERVICES, *ABOVE],
    "runtime/asio": ["sim", "codec", "quorum", *SERVICES, *ABOVE],
    "reserve": ["runtime/asio", "sim", "codec", "quorum", *SERVICES, *ABOVE],
    "tls": ["runtime/asio", "sim", "codec", "quorum", *SERVICES, *ABOVE],
    "monitor": ["runtime/asio", "sim", "codec", "quorum", *SERVICES, *ABOVE],
    "sim": ["runtime/asio", "codec", "quorum", *SERVICES, *ABOVE],
    "quorum": ["runtime/asio", "sim", *SERVICES, *ABOVE],
    "broker": ["runtime/asio", "sim", "zookeeper", *ABOVE],
    "zookeeper": ["runtime/asio", "sim", "quorum", "broker", *ABOVE],
    "zookeeper/client": [
        "runtime/asio",
        "sim",
        "quorum",
        "broker",
        "zookeeper/tree",
        "zookeeper/server",
        *ABOVE,
    ],
    "zookeeper/server": ["runtime/asio", "sim", "broker", "zookeeper/client", *ABOVE],
    "zookeeper/health": ["runtime/asio", "sim", "broker", "zookeeper/server", *ABOVE],
    "health": ["runtime", "sim", *SERVICES, *ABOVE],
    "checkers": [
        "runtime/asio",
        "sim",
        "codec",
        "quorum",
        *SERVICES,
        "harness",
        "reports",
        "cli",
        "tests",
    ],
    "reports": ["runtime/asio", "sim", "quorum", *SERVICES, "harness", "cli", "tests"],
    "reports/capture": ["runtime/asio", "quorum", *SERVICES, "harness", "cli", "tests"],
    "harness": ["runtime/asio", "quorum", *SERVICES, "harness/systems", "cli", "tests"],
    "app": ["runtime/asio", "cli", "tests"],
    "app/init": ["runtime/asio", "cli", "tests"],
    "app/project": ["runtime/asio", "cli", "tests"],
    "harness/systems": ["runtime/asio", "cli", "tests"],
    "harness/systems/kafka": [
        "runtime/asio",
        "zookeeper",
        "harness/systems/zookeeper",
        "cli",
        "tests",
    ],
    "harness/systems/quorum": [
        "runtime/asio",
        *SERVICES,
        "harness/systems/kafka",
        "harness/systems/zookeeper",
        "cli",
        "tests",
    ],
    "harness/systems/zookeeper": [
        "runtime/asio",
        "broker",
        "harness/systems/kafka",
        "cli",
        "tests",
    ],
    "cli/common": ["runtime/asio", "quorum", *SERVICES, "harness/systems", "tests"],
    "cli/testing": ["runtime/asio", "quorum", *SERVICES, "harness/systems", "tests"],
}

# Functions of their arguments: they see neither the seam nor anything that is built on it.
PURE = [
    "base",
    "codec",
    "quorum/catalog",
    "quorum/raft",
    "quorum/wire",
    "broker/catalog",
    "broker/protocol",
    "broker/metadata",
    "broker/quota",
    "broker/controller",
    "broker/security/acl",
    "broker/fetch_cache",
    "broker/security/sasl",
    "broker/replica/replication",
    "broker/compaction",
    "broker/coordinator/common",
    "broker/coordinator/group",
    "broker/coordinator/transaction",
    "broker/config",
    "checkers",
    "checkers/invariants",
    "checkers/linearizability",
    "checkers/isolation",
    "checkers/log",
    "checkers/formats",
    "checkers/coordination",
    "checkers/messaging",
    "reports",
    "reports/html",
    "zookeeper/catalog",
    "zookeeper/protocol",
    "zookeeper/tree",
]
DRIVERS = [
    "runtime",
    "reserve",
    "tls",
    "monitor",
    "sim",
    "quorum/auth",
    "quorum/store",
    "quorum/node",
    "broker/log",
    "broker/replica",
    "broker/client",
    "broker/node",
    "broker/server",
    "broker/monitor",
    "broker/health",
    "zookeeper/client",
    "zookeeper/server",
]


def name_of(folder):
    return folder.removeprefix("lib/")


def is_inside(folder, start):
    return folder == start or folder.startswith(start + "/")


def forbidden(folder, folders):
    """Those of `folders` that a component in `folder` must not see."""
    starts = [start for start in MUST_NOT_SEE if is_inside(folder, start)]
    no = list(MUST_NOT_SEE[max(starts, key=len)]) if starts else []
    if folder in PURE:
        no += DRIVERS
    # A pure folder may lie inside a driver's.
    unseen = [
        other
        for other in folders
        if any(
            is_inside(other, start) and (start not in DRIVERS or other not in PURE) for start in no
        )
    ]
    return sorted(other for other in unseen if other != folder)


def visible(compiler, folders, headers):
    """Those of `headers` that the compiler finds with these include folders."""
    flags = [flag for folder in folders for flag in ("-I", folder)]
    source = "".join(f'#if __has_include("{header}")\n"{header}"\n#endif\n' for header in headers)
    said = subprocess.check_output(
        [compiler, "-std=c++20", "-E", "-P", "-x", "c++", *flags, "-"], input=source, text=True
    )
    return re.findall(r'"(.*)"', said)


def check(compiler, source, components):
    """Returns (number of arrows tried, findings). `components`: list of (folder, include
    folders)."""
    # Folders are named as includes name them: without "lib/".
    headers = {
        name_of(folder): sorted(
            f"{name_of(folder)}/{path.name}" for path in (source / folder).glob("*.h")
        )
        for folder, _ in components
    }
    components = [(name_of(folder), folders) for folder, folders in components]
    tried, wrong = 0, []
    for folder, folders in components:
        own = headers[folder][:1]
        others = {
            headers[other][0]: other for other in forbidden(folder, headers) if headers[other]
        }
        found = visible(compiler, folders, [*own, *others])
        tried += len(others)
        wrong += [
            f"{folder} cannot include its own {header}" for header in own if header not in found
        ]
        wrong += [
            f"{folder} can include {header}, but must not see {others[header]}/"
            for header in found
            if header in others
        ]
    return tried, wrong


def self_test(compiler):
    wrong = []
    with tempfile.TemporaryDirectory() as name:
        tree = pathlib.Path(name)
        for folder in ("base", "runtime", "sim", "broker/log"):
            (tree / folder).mkdir(parents=True)
            (tree / folder / "x.h").write_text("#pragma once\n")
            link = tree / "roots" / folder.replace("/", "_") / folder
            link.parent.mkdir(parents=True)
            link.symlink_to(tree / folder)

        def root(*names):
            return [str(tree / "roots" / each) for each in names]

        kept = [
            ("base", root("base")),
            ("runtime", root("runtime", "base")),
            ("sim", root("sim", "runtime", "base")),
        ]
        for components, expected in (
            (kept + [("broker/log", root("broker_log", "runtime", "base"))], []),
            (
                kept + [("broker/log", root("broker_log", "sim"))],
                ["broker/log can include sim/x.h"],
            ),
            (kept + [("broker/log", [str(tree)])], ["broker/log can include sim/x.h"]),
            (kept + [("broker/log", root("base"))], ["broker/log cannot include its own"]),
            ([("base", root("base", "runtime")), *kept[1:]], ["base can include runtime/x.h"]),
        ):
            _, found = check(compiler, tree, components)
            if len(found) != len(expected) or not all(
                line.startswith(start) for line, start in zip(found, expected)
            ):
                wrong.append(f"expected {expected}, found {found}")
    print("\n".join(wrong) or "forbidden includes are found, allowed ones pass")
    return 1 if wrong else 0


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--compiler", required=True)
    parser.add_argument("--source", type=pathlib.Path)
    parser.add_argument("--includes", type=pathlib.Path)
    parser.add_argument("--self-test", action="store_true")
    options = parser.parse_args()
    if options.self_test:
        return self_test(options.compiler)

    components = [
        (folder, folders)
        for folder, *folders in (
            line.split("\t") for line in options.includes.read_text().splitlines()
        )
    ]
    tried, wrong = check(options.compiler, options.source, components)
    print("\n".join(wrong))
    print(f"{len(components)} components, {tried} forbidden includes tried, {len(wrong)} findings")
    return 1 if wrong or not tried else 0


if __name__ == "__main__":
    sys.exit(main())
