"""The ways in which `verify` ends."""

import shlex

from cli.agreement import Case, refused
from cli.agreement.clusters import one_broker, refusing
from support.program import FAULTLINE

PROGRAM = shlex.quote(str(FAULTLINE))
RESTART = f"{PROGRAM} cluster restart 1 --dir=c"
RUNNING = "all clients are running"


def drill(*options):
    return lambda request, folder: ["verify", "-b", one_broker(request, folder), *options]


def fault(command, *options):
    return drill("--margin=100ms", "--fault-command", command, *options)


CASES = {
    "valid": Case("passed", drill("--duration=0s"), "valid: ", has_page=True),
    "a fault that was seen": Case("passed", fault(RESTART), "valid: ", nightly=True),
    "an outage": Case(
        "failed", fault(RESTART, "--guarantee=writes=1ms"), "invalid: write-stall", has_page=True
    ),
    "a fault that did nothing": Case(
        "no-verdict", fault("true"), "unknown: no client saw", has_page=True
    ),
    "a command that fails": Case("no-verdict", fault("false"), "unknown: the fault", nightly=True),
    "no broker": Case("no-verdict", refusing("verify")),
    "an unwritten report": Case(
        "error", fault("mkdir verify-report/report.html", "--allow-unseen-fault"), "error: --out"
    ),
    "interrupted": Case("interrupted", fault("exec sleep 600"), interrupt_when="command starts"),
    "stopped before its duration": Case(
        "interrupted",
        drill("--duration=10m"),
        "interrupted: .* --duration of 600.0 s",
        RUNNING,
        has_page=True,
    ),
    "stopped without a duration": Case("passed", drill(), "valid: ", RUNNING),
    "an open end": Case("passed", drill("--until-stopped"), "valid: ", RUNNING),
    "a violation before the stop": Case(
        "failed",
        fault(RESTART, "--duration=10m", "--guarantee=writes=1ms"),
        "invalid: write-stall",
        "command has ended",
    ),
    "a failed command before the stop": Case(
        "no-verdict", fault("false", "--duration=10m"), "unknown: the fault", "ended with status"
    ),
    "a bad input": refused("verify --duration=soon", "--duration: 'soon'"),
}
