"""Shows that Consumer.close() outlasts session.timeout.ms if the coordinator is silent."""

import os
import signal
import sys
import threading
from pathlib import Path

from confluent_kafka import Consumer, Producer, libversion

sys.path.append(str(Path(__file__).parents[1]))
import real_kafka  # type: ignore[import-not-found]

WAIT_SECONDS = 90

with real_kafka.cluster(brokers=1) as kafka:
    servers = {"bootstrap.servers": kafka.servers, "log_level": 0}
    with Producer(servers) as producer:
        producer.produce("t", "record")
    settings = {"group.id": "g", "session.timeout.ms": 6000, "auto.offset.reset": "earliest"}
    consumer = Consumer(servers | settings)
    consumer.subscribe(["t"])
    while (record := consumer.poll(1)) is None or record.error():
        pass

    kafka.processes[1].send_signal(signal.SIGSTOP)
    closing = threading.Thread(target=consumer.close, daemon=True)
    closing.start()
    closing.join(WAIT_SECONDS)
    state = "still blocks after" if closing.is_alive() else "has ended within"
    print(f"librdkafka {libversion()[0]}: close() {state} {WAIT_SECONDS} s", flush=True)
os._exit(0)  # The consumer's destructor would wait for the call.
