"""Tests a fresh sample of the changes of certificates that tls_mistakes.py generates."""

import sys

import pytest

from support.program import FAULTLINE, ROOT, faultline
from support.tiers import day_number

pytestmark = pytest.mark.nightly


def test_health_tells_right_changes_from_wrong_ones():
    script = sys.executable, "-B", ROOT / "tests/cli/tls_mistakes.py"
    faultline(FAULTLINE, "--cases", 8, "--seed", day_number() * 8, program=script, timeout=1800)
