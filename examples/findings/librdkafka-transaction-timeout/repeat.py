"""Shows that a commit or an abort without a timeout outlasts the transaction's."""

import os
import signal
import sys
import threading
import time
from pathlib import Path

from confluent_kafka import Producer, libversion

sys.path.append(str(Path(__file__).parents[1]))
import real_kafka  # type: ignore[import-not-found]

WAIT_SECONDS = 40

with real_kafka.cluster(brokers=1) as kafka:
    calls = {}
    for name in ("commit_transaction", "abort_transaction"):
        settings = {"transactional.id": name, "transaction.timeout.ms": 10_000, "log_level": 0}
        producer = Producer({"bootstrap.servers": kafka.servers} | settings)
        producer.init_transactions(120)
        producer.list_topics("t", 60)
        calls[name] = producer, threading.Thread(target=getattr(producer, name), daemon=True)
    for producer, _ in calls.values():
        producer.begin_transaction()
        producer.produce("t", "record")
        producer.flush()

    kafka.stop(1, signal.SIGKILL)
    for _, thread in calls.values():
        thread.start()
    time.sleep(WAIT_SECONDS)
    for name, (_, thread) in calls.items():
        state = "still blocks" if thread.is_alive() else "has ended"
        print(f"librdkafka {libversion()[0]}: {name}() {state} after {WAIT_SECONDS} s", flush=True)
os._exit(0)  # The producers' destructors would wait for the calls.
