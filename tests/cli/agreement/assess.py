"""The ways in which `assess` ends."""

from cli.agreement import Case, refused, with_files
from cli.agreement.clusters import refusing


def table(faults, options=""):
    return with_files(f"assess --table-only --seeds=1 --jobs=1 --faults={faults} {options}")


CASES = {
    "done": Case(
        "passed",
        table("no-fault"),
        "no record was lost in normal operation; no fault was simulated",
    ),
    "an unmet guarantee": Case(
        "failed", table("kill-leader", "--guarantee=max-outage=1ms"), ".*max-outage=1ms is NOT met"
    ),
    "a guarantee without a fault": Case(
        "no-verdict", table("no-fault", "--guarantee=no-loss"), "no verdict because no-loss"
    ),
    "an outage that no fault can show": Case(
        "no-verdict", table("power-all", "--guarantee=max-outage=1m"), nightly=True
    ),
    "no broker": Case("no-verdict", refusing("assess")),
    "interrupted": Case("interrupted", with_files("assess --jobs=1 --seeds=20")),
    "a bad input": refused("assess --faults=absent", "unknown fault 'absent'"),
}
