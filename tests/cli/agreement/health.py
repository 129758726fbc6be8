"""The ways in which `health` ends."""

import select

from cli.agreement import Case, refused
from cli.agreement.clusters import one_broker, own_port, refusing
from support.program import faultline

SILENT_PORTS = {}


def of_broker(*options, setting=None):
    def arguments(request, folder):
        address = one_broker(request, folder)
        if setting:
            faultline("topic", "create", "t", "-b", address, "--set", setting)
        return ["health", "-b", address, *options]

    return arguments


def of_silent_port(request, folder):
    address, SILENT_PORTS[folder] = own_port(request, listens=True)
    return ["health", "-b", address, "--timeout=10m"]


def has_connected(folder):
    return select.select([SILENT_PORTS[folder]], [], [], 0)[0]


CASES = {
    "healthy": Case("passed", of_broker(), "healthy: "),
    "a risk with --strict": Case(
        "failed", of_broker("--strict", setting="unclean.leader.election.enable=true"), "at risk: "
    ),
    "no broker": Case("no-verdict", refusing("health"), "unknown: "),
    "interrupted": Case("interrupted", of_silent_port, interrupt_when=has_connected),
    "a bad input": refused("health --timeout=soon", "--timeout: 'soon'"),
}
