"""Keeps each word as a key of etcd, through its HTTP gateway."""

import http.client
import json
from base64 import b64decode, b64encode

from examples.servers import words


def request(server, verb, **members):
    encoded = {name: b64encode(text.encode()).decode() for name, text in members.items()}
    server.request("POST", f"/v3/kv/{verb}", json.dumps(encoded))
    response = server.getresponse()
    if response.status != 200:
        raise ConnectionError(response.read())
    return json.load(response)


def read(server):
    return [
        b64decode(entry["key"]).decode()
        for entry in request(server, "range", key="0", range_end="z").get("kvs", [])
    ]


words.main(
    connect=lambda host: http.client.HTTPConnection(host, 2379, timeout=2),
    add=lambda server, word: request(server, "put", key=word),
    read=read,
    errors=(OSError, http.client.HTTPException),
)
