"""Puts the seats on sale."""

from calls import post

assert post("seats", "/seats", {"seat": 100}) == 200
