"""Enqueues a task for each line of the standard input."""

import json
import sys

from tasks import bill

for line in sys.stdin:
    bill.delay(json.loads(line))
