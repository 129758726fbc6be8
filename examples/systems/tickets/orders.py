"""Takes an order, reserves its seat, and tells billing through an outbox. If the outcome of the
reservation is unknown, it cancels the order."""

import json
import threading

from calls import post
from common import KAFKA, MISTAKE, log, serve, transaction
from confluent_kafka import Producer

RESPONSES = {"CONFIRMED": 201, "CANCELLED": 409, "CANCELLING": 409, "PENDING": 503}
producer = Producer(KAFKA)
has_news = threading.Event()


def publish(event):
    errors = []
    producer.produce("orders", event, on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    if errors != [None]:
        raise OSError(f"{event} was not delivered")


def decide(order, status):
    event = json.dumps({"id": order["id"], "price": 30})
    with transaction() as db:
        db.execute(
            "update orders set status = %s where id = %s and status = 'PENDING'",
            (status, order["id"]),
        )
        is_confirmed = db.rowcount == 1 and status == "CONFIRMED"
        if is_confirmed and MISTAKE != "dual-write":
            db.execute("insert into outbox (event) values (%s)", (event,))
    if is_confirmed and MISTAKE == "dual-write":
        publish(event)
    has_news.set()


def take(order):
    with transaction() as db:
        db.execute("insert into orders values (%(id)s, 'PENDING') on conflict do nothing", order)
        is_new = db.rowcount == 1
    if is_new:
        status = post("seats", "/reserve", order)
        decide(order, {200: "CONFIRMED", 409: "CANCELLED"}.get(status, "CANCELLING"))
    with transaction() as db:
        db.execute("select status from orders where id = %(id)s", order)
        return RESPONSES[db.fetchone()[0]]


def relay(position):
    """Returns the number after which the next call reads."""
    with transaction() as db:
        db.execute("select * from outbox where number > %s order by number", (position,))
        rows = db.fetchall()
    for number, event in rows:
        publish(event)
        if MISTAKE == "outbox-gap":
            position = number  # A lower number may still be waiting for its commit.
            continue
        with transaction() as db:
            db.execute("delete from outbox where number = %s", (number,))
    return position


def cancel_unfinished():
    with transaction() as db:
        db.execute(
            "update orders set status = 'CANCELLING' where status = 'CANCELLING' "
            "or status = 'PENDING' and created < now() - interval '30 s' returning id"
        )
        rows = db.fetchall()
    for (order,) in rows:
        if post("seats", "/cancel", {"id": order}) == 200:
            with transaction() as db:
                db.execute("update orders set status = 'CANCELLED' where id = %s", (order,))


def work_in_background():
    position = 0
    while True:
        has_news.wait(20)
        has_news.clear()
        try:
            position = relay(position)
            cancel_unfinished()
        except Exception as error:
            log(error)


threading.Thread(target=work_in_background, daemon=True).start()
serve(take)
