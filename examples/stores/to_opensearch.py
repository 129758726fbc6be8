"""Indexes the orders with bulk requests. The faulty version takes the status 200 for a success, but
each item has a status of its own."""

import hashlib
import os
import sys
import time

from opensearchpy import OpenSearch
from orders import batches, commit

search = OpenSearch(os.environ["OPENSEARCH_URL"])


def index(orders):
    """Returns: the orders to send again. One that the index rejects for good is logged."""
    lines = []
    for order in orders:
        lines += [{"index": {"_id": hashlib.sha256(order.encode()).hexdigest()}}, {"order": order}]
    items = search.bulk(body=lines, index="orders")["items"]
    if "--faulty" in sys.argv:
        return []

    statuses = [(order, item["index"]["status"]) for order, item in zip(orders, items, strict=True)]
    for order, status in statuses:
        if status == 400:
            print("rejected", order[:100])
    return [order for order, status in statuses if status > 400]


for orders in batches():
    while orders := index(orders):
        time.sleep(2)
    commit()
