"""Tests the response to the batch that follows a refused batch, after the cause of the refusal has
ended.

Apache Kafka's responses are the reason why `like = "kafka-4"` does not defer batches after these
three causes.
"""

import contextlib
import os
import signal

from bench.versus.clusters import Kafka, wait_for
from ecosystem.differential.batches import batch
from ecosystem.differential.compare import kafkas_messages
from ecosystem.differential.dialogue import Dialogue, has_no_error
from ecosystem.fixture import expect

UNKNOWN_TOPIC, NOT_LEADER, NOT_ENOUGH_REPLICAS, OUT_OF_ORDER = 3, 6, 19, 45
# For batch 2 of a known producer, and for the batches 1 and 0 of a new one.
IN_KAFKA = [OUT_OF_ORDER, 0, OUT_OF_ORDER]
IN_FAULTLINE = [NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS, 0]


def send(broker, topic, producer=-1, sequence=-1):
    records = batch(producer=(producer, -1 if producer < 0 else 0, sequence))
    data = [dict(name=topic, partition_data=[dict(index=0, records=records)])]
    response = broker.call("Produce", 9, acks=-1, timeout_ms=10_000, topic_data=data)
    return response["responses"][0]["partition_responses"][0].get("error_code", 0)


def new_producer(broker):
    broker.until(has_no_error, "InitProducerId", 4, transactional_id=None)
    return broker.call("InitProducerId", 4, transactional_id=None)["producer_id"]


def await_response(broker, topic, code):
    wait_for(f"the response {code} for {topic}", lambda: send(broker, topic) == code, 0.5)


def create(broker, topic, replicas, minimum):
    assignments = [dict(partition_index=0, broker_ids=replicas)]
    configs = [dict(name="min.insync.replicas", value=str(minimum))]
    broker.call(
        "CreateTopics",
        7,
        timeout_ms=15_000,
        topics=[
            dict(
                name=topic,
                num_partitions=-1,
                replication_factor=-1,
                assignments=assignments,
                configs=configs,
            )
        ],
    )
    await_response(broker, topic, 0)


def after_refusals(fixture):
    cluster = fixture.cluster
    expected = IN_KAFKA if isinstance(cluster, Kafka) else IN_FAULTLINE
    messages = kafkas_messages()
    with (
        contextlib.closing(Dialogue(cluster.addresses[1], messages, "one")) as one,
        contextlib.closing(Dialogue(cluster.addresses[2], messages, "two")) as two,
    ):
        known, new = new_producer(two), new_producer(two)

        def refuse(topic, code):
            codes = [send(two, topic, known, 1), send(two, topic, new, 0)]
            expect(codes == [code, code], f"the batches for {topic} got {codes}, not {code}")

        def check(topic):
            await_response(two, topic, 0)
            codes = [send(two, topic, known, 2), send(two, topic, new, 1), send(two, topic, new, 0)]
            expect(
                codes == expected,
                f"after the refusal, the batches for {topic} got {codes}, not {expected}",
            )

        expect(
            send(two, "late", new, 0) == UNKNOWN_TOPIC, "a topic that does not exist took a batch"
        )
        create(two, "late", [2], 1)
        codes = [send(two, "late", new, 1), send(two, "late", new, 0)]
        expect(
            codes == expected[1:], f"the batches for a new topic got {codes}, not {expected[1:]}"
        )

        create(one, "moved", [1, 2], 1)
        create(two, "shrunk", [2, 1], 2)
        expect(
            [send(one, "moved", known, 0), send(two, "shrunk", known, 0)] == [0, 0],
            "a first batch was refused",
        )
        refuse("moved", NOT_LEADER)
        os.kill(cluster.pids[1], signal.SIGKILL)
        check("moved")

        await_response(two, "shrunk", NOT_ENOUGH_REPLICAS)
        refuse("shrunk", NOT_ENOUGH_REPLICAS)
        cluster.start_again(1)
        check("shrunk")
    return f"the responses are {expected}"
