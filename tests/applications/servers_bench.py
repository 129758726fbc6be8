"""./dev bench programs: what a simulated minute of other people's servers costs, and whether their
seeds repeat."""

import argparse
import pathlib
import resource
import subprocess

import servers

# The server, its scenario, and the processor seconds that a minute may cost.
MEASURED = {
    "journal": (None, "journal/power-loss.toml", None),
    "nats": ("nats", "nats/sync-always.toml", 20),
    **{
        name: (name, f"{name}/power-loss.toml", None)
        for name in ("redis", "postgres", "etcd", "rabbitmq")
    },
    "kafka": ("kafka", "kafka/all-lose-power.toml", None),
}


def processor_seconds():
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def measure(program, server, scenario, seeds):
    """The minute includes the start of the servers, and the recovery and the final reads after
    it."""
    subprocess.run([*servers.with_server(server), "true"], check=True)
    before = processor_seconds()
    minute = servers.run(program, server, scenario, "--set", "duration=60s")
    cost = max(processor_seconds() - before, minute["wall_seconds"])
    return cost, servers.repeating_seeds(program, server, scenario, seeds)


def main():
    parser = argparse.ArgumentParser(prog="./dev bench programs", description=__doc__)
    parser.add_argument("--only", action="append", choices=MEASURED, help="default: all")
    parser.add_argument("--seeds", type=int, default=20, help="that are run twice (20)")
    parser.add_argument("--program", type=pathlib.Path, required=True, help=argparse.SUPPRESS)
    options = parser.parse_args()
    print(f"{'servers':<10}{'a minute under faults':>22}{'bound':>8}   seeds that repeat")
    is_missed = False
    for name in options.only or MEASURED:
        server, scenario, bound = MEASURED[name]
        cost, repeats = measure(options.program, server, scenario, options.seeds)
        is_missed |= bound is not None and cost > bound
        print(
            f"{name:<10}{cost:>20.1f} s{f'{bound} s' if bound else '':>8}   {repeats} of "
            f"{options.seeds}",
            flush=True,
        )
    return is_missed


raise SystemExit(int(main()))
