"""Proves that the build enforces the allowed dependencies between the folders.

The rules below are written down a second time, apart from the DEPS in the CMake files, so that a
DEPS which allows too much is found. The last test plants forbidden includes for cmake/Layers.cmake.
"""

import pytest

from support.program import ROOT, build_description, faultline

# What a folder must not see, by the start of the other folder's path. The longest start that fits a
# folder counts for it, together with what PURE adds.
ABOVE = ["app", "checkers", "harness", "reports", "cli", "tests"]
SERVICES = ["broker", "zookeeper"]
BROKER_INSIDES = [
    "broker/controller",
    "broker/coordinator",
    "broker/log",
    "broker/node",
    "broker/replica",
    "broker/server",
    "broker/share",
    "quorum/node",
    "quorum/store",
]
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
    "broker/registry": ["runtime/asio", "sim", "zookeeper/tree", "zookeeper/server", *ABOVE],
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
    "app/cli": ["tests"],
    "harness/systems": ["runtime/asio", "cli", "tests"],
    "harness/systems/kafka": [
        "runtime/asio",
        *BROKER_INSIDES,
        "zookeeper",
        "harness/systems/broker",
        "harness/systems/broker_disks",
        "harness/systems/zookeeper",
        "cli",
        "tests",
    ],
    "harness/systems/broker": [
        "runtime/asio",
        "zookeeper",
        "harness/systems/zookeeper",
        "cli",
        "tests",
    ],
    "harness/systems/quorum": [
        "runtime/asio",
        *SERVICES,
        "harness/systems/broker",
        "harness/systems/kafka",
        "harness/systems/zookeeper",
        "cli",
        "tests",
    ],
    "harness/systems/zookeeper": [
        "runtime/asio",
        "broker",
        "harness/systems/broker",
        "harness/systems/kafka",
        "cli",
        "tests",
    ],
    "cli/common": ["quorum", *SERVICES, "harness/systems", "tests"],
    "cli/testing": ["quorum", *SERVICES, "harness/systems", "tests"],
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
    "broker/coordinator/group/share",
    "broker/share/delivery",
    "broker/coordinator/transaction",
    "broker/config",
    "checkers",
    "checkers/invariants",
    "checkers/linearizability",
    "checkers/isolation",
    "checkers/log",
    "checkers/formats",
    "checkers/clients",
    "checkers/coordination",
    "checkers/messaging",
    "reports",
    "reports/html",
    "reports/html/details",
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


def test_no_component_may_see_what_the_rules_forbid():
    components = build_description()["components"]
    folders = [name_of(folder) for one in components for folder in one["folders"].split()]
    tried, wrong = 0, []
    for component in components:
        visible = set(map(name_of, component["visible"].split()))
        for folder in map(name_of, component["folders"].split()):
            hidden = forbidden(folder, folders)
            tried += len(hidden)
            wrong += [f"{folder} must not see {other}" for other in hidden if other in visible]
    assert tried > 1000 and wrong == []


def test_nothing_outside_app_may_see_it():
    for component in build_description()["components"]:
        if not is_inside(component["folders"].split()[0], "app"):
            assert not any(is_inside(folder, "app") for folder in component["visible"].split())


@pytest.mark.parametrize(
    "line, is_allowed",
    [
        ('#include "base/x.h"', True),
        ("#include <vector>", True),
        ('#include "sim/x.h"', False),
        ("  # include <runtime/x.h>", False),
        ('#include "../../sim/x.h"', False),
        ('#include "runtime/x.h"', False),
    ],
)
def test_the_build_refuses_an_include_that_is_not_visible(line, is_allowed, folder):
    for name in ("lib/base", "lib/runtime", "sim", "broker/log"):
        (folder / name).mkdir(parents=True)
        (folder / name / "x.h").touch()
    (folder / "broker/log/x.h").write_text(line + "\n")
    rules = folder / "rules.cmake"
    rules.write_text("set(FOLDERS broker/log)\nset(VISIBLE broker/log lib/base)\n")

    words = f"-DTREE={folder}", f"-DRULES={rules}", "-P", ROOT / "cmake/Layers.cmake"
    ran = faultline(*words, program=[build_description()["cmake"]], status=int(not is_allowed))
    assert ("broker/log/x.h includes" in ran.stderr) != is_allowed
