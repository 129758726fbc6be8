"""A listener on a host name accepts at all of the name's addresses. Kafka's Java clients try only
IPv4 if a name has both kinds, and other clients begin with IPv6."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

HERE = Path(__file__).parent
BOTH = "::1", "127.0.0.1"

pytestmark = [pytest.mark.ci, pytest.mark.needs("unshare", "mount")]


@pytest.mark.parametrize("kind", ["broker", "zookeeper"])
@pytest.mark.parametrize(
    ("case", "addresses"),
    [
        ("any_port", BOTH),
        ("any_port", ("::1",)),
        ("any_port", (*BOTH, *BOTH, "::ffff:127.0.0.1", "127.0.0.2")),
        ("any_port", ("192.0.2.1", "fe80::1", *BOTH)),
        ("wildcard", ("0.0.0.0", *BOTH)),
        ("wildcard", (*BOTH, "::")),
        ("without_ipv6", BOTH),
        ("taken_port", BOTH),
        ("taken_chosen_ports", BOTH),
        ("other_listeners", BOTH),
    ],
    ids=lambda value: value if isinstance(value, str) else ",".join(value),
)
def test_a_server_listens_on_each_address_of_a_name(folder, kind, case, addresses):
    namespaces = "unshare", "--net", "--mount", *(["--map-root-user"] if os.geteuid() else [])
    command = *namespaces, sys.executable, "-B", HERE / "listen_on_a_name.py", case, kind
    variables = os.environ | {"PYTHONPATH": f"{HERE.parent}:{HERE.parents[1]}"}
    subprocess.run([*command, *addresses], env=variables, check=True, timeout=300)
