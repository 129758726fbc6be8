"""The example that Hypothesis is running, if any. Hypothesis is not needed to import this."""

import sys
from collections.abc import Callable
from dataclasses import dataclass


@dataclass(frozen=True)
class Example:
    is_smallest: bool  # Shrinking is over, and Hypothesis shows this example if it fails.
    at_end: Callable[[Callable[[], object]], None]  # An exception of that function fails it.
    rejection: Exception  # Makes Hypothesis generate another example in its place.


def current() -> Example | None:
    if "hypothesis" not in sys.modules:
        return None
    from hypothesis import control, errors

    if not control.currently_in_test_context():
        return None
    return Example(
        control.current_build_context().is_final,
        control.cleanup,
        errors.UnsatisfiedAssumption("the steps did nothing that a rule could check"),
    )
