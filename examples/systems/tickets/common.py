"""What the Python services share: transactions, and JSON over HTTP."""

import contextlib
import json
import os
import queue
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg2

MISTAKE = os.environ.get("MISTAKE")
KAFKA = {"bootstrap.servers": "kafka:9092"}
idle_connections = queue.LifoQueue()


@contextlib.contextmanager
def transaction():
    try:
        connection = idle_connections.get_nowait()
    except queue.Empty:
        connection = psycopg2.connect("postgresql://shop@db/shop")
    try:
        yield connection.cursor()
        connection.commit()
    except BaseException:
        connection.close()
        raise
    idle_connections.put(connection)


def log(error):
    print(repr(error), file=sys.stderr)


def serve(handle):
    """`handle` takes the body of a POST, and returns the status."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            body = json.loads(self.rfile.read(int(self.headers["content-length"])))
            try:
                status = handle(body)
            except psycopg2.Error as error:
                log(error)
                status = 503
            self.send_response_only(status)
            self.send_header("content-length", "0")
            self.end_headers()

    ThreadingHTTPServer(("", 8080), Handler).serve_forever(poll_interval=None)
