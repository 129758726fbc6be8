"""Lists the code whose mistakes the simulator has to find. Generated mutants are sampled from this
code, and coverage is measured on it."""

from overlay import files_of_tree

# A file belongs to the first component that has the beginning of its path.
PATHS = {
    "compaction": (
        "broker/compaction/",
        "broker/log/compaction/",
        "broker/replica/cleaner",
        "broker/replica/partition_compact",
    ),
    "replication": ("broker/replica/",),
    "log": ("broker/log/", "lib/runtime/disk.cc"),
    "quorum": ("lib/quorum/",),
    "controller": ("broker/controller/",),
    "shares": (
        "broker/share/",
        "broker/server/handlers/share/",
        "broker/coordinator/group/share/",
        "broker/coordinator/group/group_machine_share",
    ),
    "coordinators": ("broker/coordinator/",),
    "security": ("broker/security/",),
    "zookeeper": ("zookeeper/tree/", "zookeeper/server/"),
}
LEFT_OUT = (
    "lib/quorum/catalog/",  # tables of names
    # commands that no server runs
    "zookeeper/tree/import",
    "broker/client/admin/move_plan",
    "broker/replica/repair/salvage",
    # they read settings, or only report to an operator
    "lib/quorum/node/reporter",
    "zookeeper/server/admin_log",
    "zookeeper/server/config",
    "zookeeper/server/four_letter_words",
    "zookeeper/server/metric_list",
    "zookeeper/server/next_start",
    "zookeeper/server/server_monitor",
    # they are checkers themselves
    "broker/log/check_invariants",
    "lib/quorum/raft/check_invariants",
)


def component_of(path):
    """None if the file is in no component."""
    return (
        None
        if path.startswith(LEFT_OUT)
        else next((name for name, paths in PATHS.items() if path.startswith(paths)), None)
    )


def sources():
    return [path for path in files_of_tree("*.cc") if component_of(path)]
