"""Runs newest_client.py with the clients of requirements.txt, in a virtual environment. What
test_confluent.py asks of Debian's confluent-kafka, it asks of the newest too."""

import pytest

from support.program import ROOT, faultline

pytestmark = pytest.mark.ci


def test_the_newest_confluent_kafka():
    faultline(program=[ROOT / "tests/clients/install_newest.sh"])
    files = ROOT / "tests/interop/newest_client.py", ROOT / "tests/interop/test_confluent.py"
    python = ROOT / "build/newest-clients/bin/python"
    faultline(*files, program=[python, "-B", "-m", "pytest"])
