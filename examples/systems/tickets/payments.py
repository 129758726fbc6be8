"""Prints each payment that billing has confirmed to a client, and has not booked exactly once."""

import json
import os

import psycopg2

db = psycopg2.connect("postgresql://shop@db/shop").cursor()
db.execute("select id, paid from invoices")
paid = dict(db.fetchall())

with open(os.environ["FAULTLINE_HISTORY"]) as history:
    for request in map(json.loads, history):
        if request["request"] == "POST /payments" and request["outcome"] == "confirmed":
            order, amount = request["body"]["id"], request["body"]["amount"]
            if paid.get(order) != amount:
                print(f"{order} has paid {amount}, and its invoice says {paid.get(order)}")
