"""A customer who orders two seats, and pays for those that are free. The next customer wants the
same seats a moment later."""

import os
import time

from calls import post

CLIENT = int(os.environ["CLIENT"])


def has_succeeded(host, path, body):
    for _ in range(3):
        status = post(host, path, body, timeout=10)
        if status < 500:
            break
        time.sleep(2)
    return status < 300


time.sleep(CLIENT % 4 * 0.1)
for row in (1, 2):
    order = f"order-{CLIENT}{row}"
    if has_succeeded("orders", "/orders", {"id": order, "seat": CLIENT // 2 * 2 + row}):
        time.sleep(1)
        has_succeeded("billing", "/payments", {"id": order, "amount": 30})
    else:
        time.sleep(1)
