"""The programs of test_systems.py. `shop` reserves each order at `stock`, and cancels it if that
fails. Both keep their sets in Redis. usage: systems_worker.py shop|stock|buy [WORD...]"""

import contextlib
import http.client
import json
import os
import socket
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

WORDS = os.environ.get("WORDS", "").split() + sys.argv[2:]
STOCK = "localhost:8081" if "localhost" in WORDS else "stock.internal:8081"
broken = threading.Event()
if "grpc" in WORDS and sys.argv[1] != "buy":
    from concurrent.futures import ThreadPoolExecutor

    import grpc

    channel = grpc.insecure_channel(STOCK) if sys.argv[1] == "shop" else None


def add(name, order):
    words = "".join(f"${len(word)}\r\n{word}\r\n" for word in ("SADD", name, order))
    while True:
        with contextlib.suppress(OSError), socket.create_connection(("redis", 6379)) as redis:
            redis.sendall(f"*3\r\n{words}".encode())
            if redis.recv(99).startswith(b":"):
                return
        time.sleep(5)


def post(host, path, order):
    with contextlib.closing(http.client.HTTPConnection(host, timeout=5)) as connection:
        with contextlib.suppress(OSError, http.client.HTTPException):
            connection.request("POST", path, json.dumps({"id": order}))
            return connection.getresponse().status == 200


def call_stock(path, order):
    if "grpc" not in WORDS:
        return post(STOCK, path, order)
    with contextlib.suppress(grpc.RpcError):
        return channel.unary_unary("/Stock" + path)(order.encode(), timeout=5) == b"ok"


def shop(_, order):
    if broken.is_set() or "refuses" in WORDS:
        return 500 if broken.is_set() else 400
    if call_stock("/reserve", order):
        add("sold", order)
        return 200
    if "breaks" in WORDS:
        broken.set()
    if "relapses" in WORDS:
        threading.Timer(1800, add, ("reserved", "ghost-1")).start()
    threading.Timer(1800 if "slowly" in WORDS else 0, cancel, (order,)).start()
    return 503


def cancel(order):
    while "forgets" not in WORDS and not call_stock("/cancel", order):
        time.sleep(5)


known = set()


def stock(path, order):
    if path == "/reserve":
        known.add(order)
        add("reserved", order)
    elif order in known or "overtaken" not in WORDS:
        add("cancelled", order)
    return 200


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        order = json.loads(self.rfile.read(int(self.headers["content-length"])))["id"]
        self.send_response_only({"shop": shop, "stock": stock}[sys.argv[1]](self.path, order))
        self.end_headers()
        self.wfile.write(b'{"seen": true}')


def serve_grpc():
    def method(path):
        return grpc.unary_unary_rpc_method_handler(lambda id, _: stock(path, id.decode()) and b"ok")

    methods = {name: method("/" + name) for name in ("reserve", "cancel")}
    handlers = [grpc.method_handlers_generic_handler("Stock", methods)]
    server = grpc.server(ThreadPoolExecutor(4), handlers)
    server.add_insecure_port("0.0.0.0:8081")
    server.start()
    threading.Event().wait()


if sys.argv[1] == "buy":
    if "optional" in WORDS:
        post("shop:1", "/nowhere", "")
    is_sold = post("shop:8080", "/orders", "order-" + os.environ.get("CLIENT", "seed"))
    sys.exit("insists" in WORDS and not is_sold)
if "dials-itself" in WORDS:
    time.sleep(sys.argv[1] == "stock")
    threading.Thread(target=lambda: socket.socket().connect_ex(("localhost", 9000))).start()
    time.sleep(2 if "late" in WORDS and sys.argv[1] == "stock" else 0.01)
    own = socket.create_server(("", 9000))
if sys.argv[1] == "stock" and "grpc" in WORDS:
    serve_grpc()
ThreadingHTTPServer(("", 8080 if sys.argv[1] == "shop" else 8081), Handler).serve_forever()
