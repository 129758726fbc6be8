"""Stores the orders in MongoDB, and lets their _id keep duplicates out. The faulty version takes
each error of a bulk write for such a duplicate."""

import os
import sys
import time

from orders import batches, commit
from pymongo import MongoClient
from pymongo.errors import BulkWriteError

DUPLICATE_KEY, INVALID_DOCUMENT = 11000, 121
collection = MongoClient(os.environ["MONGODB_URI"]).shop.orders


def insert(orders):
    """Returns: the orders to send again. One that is invalid is logged."""
    try:
        collection.insert_many([{"_id": order} for order in orders], ordered=False)
    except BulkWriteError as failure:
        if "--faulty" in sys.argv:
            return []
        codes = {orders[one["index"]]: one["code"] for one in failure.details["writeErrors"]}
        for order, code in codes.items():
            if code == INVALID_DOCUMENT:
                print("rejected", order[:100])
        return [one for one, code in codes.items() if code not in (DUPLICATE_KEY, INVALID_DOCUMENT)]
    return []


for orders in batches():
    while orders := insert(orders):
        time.sleep(2)
    commit()
