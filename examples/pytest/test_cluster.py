"""Uses real brokers from the test's own process."""

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition


def test_an_order_survives_the_crash_of_its_leader(faultline_cluster):
    kafka = {"bootstrap.servers": faultline_cluster.bootstrap_servers}
    faultline_cluster.create_topic("orders", partitions=1)
    producer = Producer(kafka)
    producer.produce("orders", b"one book")
    assert producer.flush(60) == 0

    leader = faultline_cluster.leader("orders")
    faultline_cluster.kill(leader)

    consumer = Consumer(kafka | {"group.id": "test", "enable.auto.commit": False})
    consumer.assign([TopicPartition("orders", 0, OFFSET_BEGINNING)])
    assert consumer.poll(60).value() == b"one book"
    consumer.close()

    faultline_cluster.restart(leader)
    assert [node["state"] for node in faultline_cluster.status()["nodes"]] == ["running"] * 3
