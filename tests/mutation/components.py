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
    "log": ("broker/log/",),
    "quorum": ("lib/quorum/",),
    "controller": ("broker/controller/",),
    "coordinators": ("broker/coordinator/",),
    "security": ("broker/security/",),
    "zookeeper": ("zookeeper/tree/",),
}
LEFT_OUT = (
    "lib/quorum/catalog/",  # tables of names
    # commands that no server runs
    "zookeeper/tree/import",
    "broker/controller/move_plan",
    "broker/replica/repair/salvage",
    # they are checkers themselves
    "broker/log/check_invariants",
    "lib/quorum/raft/check_invariants",
)
# The systems of `faultline hunt` that run the code of a component.
SYSTEMS = {"quorum": ("kafka", "zookeeper"), "zookeeper": ("zookeeper",)}


def component_of(path):
    """None if the file is in no component."""
    return (
        None
        if path.startswith(LEFT_OUT)
        else next((name for name, paths in PATHS.items() if path.startswith(paths)), None)
    )


def systems_of(component):
    return SYSTEMS.get(component, ("kafka",))


def sources():
    return [path for path in files_of_tree("*.cc") if component_of(path)]
