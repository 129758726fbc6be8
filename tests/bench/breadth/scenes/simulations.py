"""The commands and the libraries that simulate, and the commands that print the reference."""

import json
from dataclasses import replace

from bench.breadth.rows import Row, Scene, nothing

HEALTHY = """\
duration = "{seconds}s"
cluster.brokers = {brokers}
topic = [{{ name = "orders", partitions = {partitions} }}]
producer = [{{ name = "writer", count = {clients}, every = "50ms" }}]
consumer = [{{ name = "reader" }}]
"""
# A leader that is cut off acknowledges records, and loses them. The other faults are harmless.
LOSS = """\
duration = "{seconds}s"
cluster.brokers = 3
topic = [{{ name = "orders" }}, {{ name = "others", partitions = {partitions} }}]
producer = [{{ name = "writer", topics = ["orders"], acks = "1", every = "200ms" }}]
checks.forbid = ["lost-acks-1"]
fault = [
  {{ at = "500ms", kind = "partition", node = "leader of orders-0", peer = "servers", for = "3s" }},
{harmless}]
"""
SEEDED = "--seed {seed} --jobs 1"


def healthy_scenario(stage):
    stage.write("healthy.toml", HEALTHY.format_map({"brokers": 3, "clients": 1} | stage))


def failing_scenario(stage):
    stage["harmless"] = "".join(
        f'  {{ at = "{stage.random.randrange(100, 3000)}ms", kind = "pause", node = "writer-0", '
        'for = "1ms" },\n'
        for _ in range(stage["faults"])
    )
    stage.write("loss.toml", LOSS.format_map(stage))


def short_hunts(stage):
    sizes = {"seconds": 1, "brokers": 1, "partitions": 1, "clients": 1}
    fault = 'fault = [{ at = "200ms", kind = "pause", node = "broker-0", for = "100ms" }]\n'
    stage.write("healthy.toml", HEALTHY.format_map(sizes) + fault)
    for shard in range(1, stage["shards"] + 1):
        stage.run(f"hunt --focus healthy.toml --runs 1 --shard {shard}/{{shards}} {SEEDED}")
    stage["folders"] = " ".join(f"hunt-{shard + 1}" for shard in range(stage["shards"]))


def driven_examples(stage):
    cluster = 'cluster.brokers = 3\ntopic = [{ name = "t" }]\nproducer = [{ name = "p" }]'
    send = {"step": {"do": "send", "client": "p", "topic": "t"}}
    requests = []
    for example in range(stage["examples"]):
        start = {"start": {"scenario": cluster, "seed": stage["seed"] + example}}
        requests += [start, *[send] * stage["steps"], {"finish": {}}]
    stage.write("requests.jsonl", "".join(json.dumps(one) + "\n" for one in requests))


def seed_range(stage):
    stage["range"] = f"{stage['seed']}..{stage['seed'] + stage['seeds'] - 1}"


def every_size(sizes, set_up, steps, **more):
    """Returns a scene whose rows all grow with all of its sizes."""
    linear = " ".join(sizes)
    rows = [replace(step, linear=linear) if isinstance(step, Row) else step for step in steps]
    return Scene(sizes, set_up, rows, **more)


def own_system(name, words, shows, **more):
    return Row(f"harness::main, {name}", words, shows, program="primary_backup", **more)


def register_scenario(stage):
    stage.write(
        "faults.toml",
        f'duration = "{stage["seconds"]}s"\n'
        'chaos.pause = { every = "3s", node = "the primary", for = ["200ms", "2s"] }\n'
        'chaos.partition = { every = "5s", node = "the primary", peer = "servers" }\n',
    )
    seed_range(stage)


def properties(name, system, shows, **more):
    words = system + " {seed} {seeds} {seconds} {nodes}"
    return Row(f"check_property, {name}", words, shows, program="faultline_property_bench", **more)


SCENES = [
    every_size(
        {"seconds": 4, "brokers": 3, "partitions": 6, "clients": 2},
        healthy_scenario,
        [Row("run", "healthy.toml " + SEEDED, "^valid")],
    ),
    every_size(
        {"seconds": 1, "partitions": 6},
        healthy_scenario,
        [Row("run, real", "healthy.toml --real " + SEEDED, "^valid", changes=True)],
    ),
    every_size(
        {"seconds": 4, "partitions": 2, "faults": 2},
        failing_scenario,
        [
            Row(
                "run, report",
                "loss.toml --no-shrink --out out " + SEEDED,
                "^safety violated",
                writes="out/**/report.html",
                status=1,
                changes=True,
            ),
            Row("report", "out --format json", "lost-acks-1"),
            Row("shrink", "loss.toml --tries 1 --out small.toml " + SEEDED, "small.toml"),
            Row("why", "loss.toml --no-shrink --branches 1 --out why " + SEEDED, "cut off"),
        ],
        least={"seconds": 4},
    ),
    every_size(
        {"examples": 5, "steps": 20},
        driven_examples,
        [Row("drive", "", '"status":0,"headline', times="examples", stdin="requests.jsonl")],
    ),
    every_size(
        {"runs": 2},
        nothing,
        [Row("hunt", "--runs {runs} " + SEEDED, r"\b{runs} runs?\b", changes=True)],
    ),
    every_size(
        {"shards": 2},
        short_hunts,
        [Row("hunt merge", "{folders}", r"\b{shards} runs?\b", changes=True)],
    ),
    every_size(
        {"seeds": 1},
        nothing,
        [Row("known-bugs", "--only kip-207 --clean {seeds} --jobs 1", "kip-207")],
    ),
    every_size(
        {"seeds": 1, "brokers": 3, "partitions": 2},
        seed_range,
        [
            Row(
                "assess",
                "--brokers {brokers} --partitions {partitions} --replication-factor 3 "
                "--seeds {range} --faults kill-leader --table-only --jobs 1",
                "leader",
            )
        ],
        least={"brokers": 3},
    ),
    every_size(
        {"seconds": 10, "seeds": 5},
        register_scenario,
        [
            own_system("run", "run faults.toml --seeds {range} --jobs 1", "^valid"),
            own_system(
                "hunt",
                "hunt --focus faults.toml --runs {seeds} " + SEEDED,
                r"\b{seeds} runs?\b",
                changes=True,
            ),
        ],
        least={"seconds": 10, "seeds": 2},
    ),
    every_size(
        {"seconds": 10, "seeds": 10, "nodes": 2},
        nothing,
        [
            properties("own system", "synced", "holds"),
            properties("shrinking", "unsynced", "given twice", status=1),
        ],
        least={"seconds": 10, "seeds": 10},
    ),
    every_size(
        {"seconds": 5, "seeds": 2, "nodes": 2}, nothing, [properties("brokers", "brokers", "holds")]
    ),
    Scene(
        {},
        nothing,
        [
            Row("hunt list", "profiles", "^random "),
            Row("reference settings", "", "min.insync.replicas"),
            Row("reference system-calls", "", "epoll_wait"),
            Row("reference tables", "", '"commands"'),
            Row("reference schema", "", '"properties"'),
            Row("reference manual", ".", "", writes="faultline-run.*"),
            Row("help", "topic create", "--partitions"),
            Row("complete", "'faultline topic cr'", "^create"),
        ],
    ),
]
