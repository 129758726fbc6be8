"""Takes orders over HTTP, stores each as a row, and publishes an event for it. The faulty version
has no outbox."""

import http.server
import json
import sys

import psycopg2
from confluent_kafka import Producer

IS_FAULTY = "--faulty" in sys.argv
database = psycopg2.connect("")
producer = Producer(
    {"bootstrap.servers": "localhost:9092", "enable.idempotence": True, "message.timeout.ms": 0}
)


def publish(events):
    for event in events:
        producer.produce(
            "events", event, on_delivery=lambda error, _: error and sys.exit(str(error))
        )
    producer.flush()


class Orders(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        order = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["id"]
        event = json.dumps({"placed": order})

        with database, database.cursor() as cursor:
            cursor.execute("insert into orders values (%s)", [order])
            if not IS_FAULTY:
                cursor.execute("insert into outbox (event) values (%s)", [event])
        if IS_FAULTY:
            publish([event])

        self.send_response(201)
        self.end_headers()


server = http.server.HTTPServer(("localhost", 8080), Orders)
server.timeout = 2
while True:
    server.handle_request()

    # The deletion is committed only after the brokers have the events. An error of the database
    # ends the program.
    with database, database.cursor() as cursor:
        cursor.execute("delete from outbox returning event")
        publish(event for (event,) in cursor)
