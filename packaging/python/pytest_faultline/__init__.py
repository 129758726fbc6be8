"""Faultline in pytest. The program decides every verdict; this package calls it with --json."""

from .cluster import Cluster
from .driver import Driver, Outcome, Record
from .program import FaultlineError
from .simulator import GuaranteeBroken, Simulator

__all__ = [
    "Cluster",
    "Driver",
    "FaultlineError",
    "GuaranteeBroken",
    "Outcome",
    "Record",
    "Simulator",
]
