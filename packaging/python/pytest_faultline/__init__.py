"""Faultline in pytest. The program decides every verdict; this package calls it with --json."""

from .cluster import Cluster
from .program import FaultlineError
from .simulator import GuaranteeBroken, Simulator

__all__ = ["Cluster", "FaultlineError", "GuaranteeBroken", "Simulator"]
