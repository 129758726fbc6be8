"""All scenes, in the order in which they run."""

from bench.breadth.scenes import checks, kafka, programs, servers, simulations, znodes

SCENES = [
    *kafka.SCENES,
    *znodes.SCENES,
    *servers.SCENES,
    *checks.SCENES,
    *simulations.SCENES,
    *programs.SCENES,
]
