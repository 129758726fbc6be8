"""The same task, made safe on Redis.

Celery takes a task with BRPOP, and notes it as unacknowledged only afterwards. A worker that dies
in between loses it, also with late acks. So each order stays in a set until its invoice is written,
and the worker enqueues the open ones again from time to time.

Run as a script, this file enqueues a task for each line of the standard input.
"""

import contextlib
import json
import os
import sys
import threading
import time

import redis
from celery.signals import task_success, worker_ready
from kombu.exceptions import OperationalError
from tasks import app, bill

__all__ = ["app"]
store = redis.Redis.from_url(os.environ["REDIS_URL"])


@task_success.connect
def close_order(sender, **_):
    store.srem("open-orders", json.dumps(sender.request.args[0]))


def sweep_for_ever():
    while True:
        time.sleep(600)
        with contextlib.suppress(redis.RedisError, OperationalError):
            for order in store.smembers("open-orders"):
                bill.delay(json.loads(order))


@worker_ready.connect
def start_sweeper(**_):
    threading.Thread(target=sweep_for_ever, daemon=True).start()


if __name__ == "__main__":
    for order in map(json.loads, sys.stdin):
        store.sadd("open-orders", json.dumps(order))
        bill.delay(order)
