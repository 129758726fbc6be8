"""Shows that the process aborts if an admin request times out while it looks for a coordinator."""

import signal
import sys
import time
from pathlib import Path

from confluent_kafka import libversion
from confluent_kafka.admin import AdminClient

sys.path.append(str(Path(__file__).parents[1]))
import real_kafka  # type: ignore[import-not-found]

with real_kafka.cluster(brokers=1) as kafka:
    admin = AdminClient({"bootstrap.servers": kafka.servers, "log_level": 0})
    admin.list_topics(timeout=60)
    for number in range(10):
        kafka.processes[1].send_signal(signal.SIGSTOP)
        error = admin.describe_consumer_groups([f"g{number}"], request_timeout=1)[
            f"g{number}"
        ].exception()
        print(f"librdkafka {libversion()[0]}, with a paused broker: {error}", flush=True)
        kafka.processes[1].send_signal(signal.SIGCONT)
        time.sleep(3)
        admin.list_topics(timeout=60)
print("no abort")
