"""Calls a service."""

import http.client
import json


def post(host, path, body, timeout=5):
    """Returns the status, or 504 if there was no response."""
    connection = http.client.HTTPConnection(host, 8080, timeout=timeout)
    try:
        connection.request("POST", path, json.dumps(body))
        return connection.getresponse().status
    except OSError, http.client.HTTPException:
        return 504
    finally:
        connection.close()
