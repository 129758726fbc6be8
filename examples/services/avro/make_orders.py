"""Prints sixty orders in Avro, as an input file. Every tenth order has a negative amount, which
billing.py refuses."""

import base64
import io
import json

import fastavro

with open("orders-value.avsc") as file:
    schema = json.load(file)

for number in range(60):
    # A zero and the id of the schema come first. The first schema of --setup has the id 1.
    value = io.BytesIO()
    value.write(b"\0\0\0\0\1")
    fastavro.schemaless_writer(
        value, schema, {"id": f"order-{number}", "cents": 995 if number % 10 else -1}
    )
    print(json.dumps({"value_base64": base64.b64encode(value.getvalue()).decode()}))
