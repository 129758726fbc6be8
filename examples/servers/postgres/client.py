"""Keeps the words in a table of PostgreSQL. It needs psycopg2."""

import signal

import psycopg2
import psycopg2.extras

from examples.servers import words


def query(connection, statements, *values):
    signal.alarm(3)
    with connection.cursor() as cursor:
        cursor.execute(statements, values)
        psycopg2.extras.wait_select(connection)
        return cursor.fetchall() if cursor.description else None


def connect(host):
    signal.alarm(3)
    connection = psycopg2.connect(
        host=host, user="postgres", sslmode="disable", gssencmode="disable", async_=True
    )
    psycopg2.extras.wait_select(connection)
    return connection


def add(connection, word):
    """The writers wait for each other's lock on the counter, and now and then ask for a
    checkpoint."""
    query(
        connection,
        "update counter set n = n + 1; select pg_sleep(0.05); insert into words values (%s)",
        word,
    )
    if word.startswith("0"):
        query(connection, "checkpoint")


def time_out(*_):
    raise TimeoutError


# A server that has lost its power sends nothing, and the library has no timeout for that.
signal.signal(signal.SIGALRM, time_out)
words.main(
    connect,
    add,
    read=lambda connection: [word for (word,) in query(connection, "select * from words")],
    errors=(psycopg2.Error, TimeoutError),
)
