"""Shows that send_offsets_to_transaction() hangs after the group's coordinator has restarted."""

import os
import sys
import threading
import time
from pathlib import Path

from confluent_kafka import Consumer, Producer, TopicPartition, libversion
from confluent_kafka.admin import AdminClient
from confluent_kafka.cimpl import NewTopic

sys.path.append(str(Path(__file__).parents[1]))
import real_kafka  # type: ignore[import-not-found]

WAIT_SECONDS = 60

with real_kafka.cluster(brokers=2) as kafka:
    first = {"bootstrap.servers": f"127.0.0.1:{kafka.ports[1]}", "log_level": 0}
    admin = AdminClient(first)
    admin.create_topics([NewTopic("t", 1, 2)])["t"].result()
    # A consumer makes Kafka create the topic of the offsets. Group "b" is in its partition 0, and
    # group "a" in partition 1.
    consumer = Consumer(first | {"group.id": "a"})
    while not (offsets := admin.list_topics(timeout=10).topics.get("__consumer_offsets")):
        consumer.poll(1)
    time.sleep(5)
    group = "b" if offsets.partitions[0].replicas[0] == 2 else "a"
    member = Consumer(first | {"group.id": group}).consumer_group_metadata()
    producer = Producer(first | {"transactional.id": "copier"})
    producer.init_transactions()

    def transact() -> None:
        producer.begin_transaction()
        producer.send_offsets_to_transaction([TopicPartition("t", 0, 1)], member, 5)
        producer.commit_transaction()

    transact()
    print(f"librdkafka {libversion()[0]}: a transaction has committed; the coordinator restarts")
    kafka.stop(2)
    producer.list_topics(timeout=10)
    kafka.start(2)
    while len(producer.list_topics(timeout=10).brokers) < 2:
        time.sleep(1)

    second = threading.Thread(target=transact, daemon=True)
    second.start()
    second.join(WAIT_SECONDS)
    hangs = second.is_alive()
print(f"a call with a timeout of 5 s has not returned in {WAIT_SECONDS} s" if hangs else "no hang")
sys.stdout.flush()
os._exit(hangs)  # The producer's destructor would wait for the call.
