"""Keeps the words in a set of Redis. It needs redis-py."""

import redis

from examples.servers import words

words.main(
    connect=lambda host: redis.Redis(host, socket_timeout=2, decode_responses=True),
    add=lambda server, word: server.sadd("words", word),
    read=lambda server: sorted(server.smembers("words")),
    errors=redis.RedisError,
)
