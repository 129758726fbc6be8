"""A client of a node's monitoring port, for the brokers' tests and those of the ZooKeeper
service."""

import re
import time
import urllib.error
import urllib.request

# In seconds. Only a test that fails waits this long.
TIMEOUT = 60


def get(address, path):
    """Returns the status and the body."""
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
            f"http://{address}{path}", timeout=TIMEOUT
        ) as got:
            return got.status, got.read().decode()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.read().decode()


def eventually(what, probe):
    """Returns the first true value of `probe()`. A port that does not listen yet counts as
    false."""
    deadline = time.monotonic() + TIMEOUT
    while time.monotonic() < deadline:
        try:
            if value := probe():
                return value
        except OSError:
            pass
        time.sleep(0.1)
    raise AssertionError(f"waited {TIMEOUT} s for {what}")


class Scrape:
    """The samples of some nodes together."""

    def __init__(self, *addresses):
        self.samples = []
        for address in addresses:
            status, page = get(address, "/metrics")
            if status != 200:
                raise OSError(f"{address}: {status} {page}")
            for line in page.splitlines():
                if not line.startswith("#"):
                    name, labels, value = re.fullmatch(r"(\w+)(?:\{(.*)\})? (\S+)", line).groups("")
                    self.samples.append(
                        (name, dict(re.findall(r'(\w+)="((?:[^"\\]|\\.)*)"', labels)), float(value))
                    )

    def values(self, name, **labels):
        return [
            value
            for found, its, value in self.samples
            if found == name and labels.items() <= its.items()
        ]

    def sum(self, name, **labels):
        return sum(self.values(name, **labels))
