"""A Celery task that writes an invoice for each order.

With FAULTY=1 it has Celery's default, which acknowledges a task before it runs.
"""

import contextlib
import os

import psycopg2
from celery import Celery, Task
from celery.exceptions import Reject
from celery.worker import loops

app = Celery("tasks", broker=os.environ.get("AMQP_URL") or os.environ["REDIS_URL"])
app.conf.update(
    task_acks_late=not os.environ.get("FAULTY"),
    task_reject_on_worker_lost=True,
    broker_connection_max_retries=None,
    broker_transport_options={"confirm_publish": True},  # A retry publishes the task again.
)


def drain_one_event(connection):
    """Celery's own version ignores a basic.cancel, after which the worker gets no more tasks."""
    with contextlib.suppress(TimeoutError, BlockingIOError):
        connection.drain_events(timeout=0.1)


loops._quick_drain = drain_one_event


class DatabaseTask(Task):
    """Keeps one connection in each process of the worker."""

    connection = None

    def database(self):
        if self.connection is None or self.connection.closed:
            self.connection = psycopg2.connect(os.environ["DATABASE_URL"])
        return self.connection

    def retry(self, *args, **kwargs):
        """If the retry cannot be published, Celery would drop the task."""
        try:
            return super().retry(*args, **kwargs)
        except Reject as rejected:
            raise Reject(rejected.reason, requeue=True) from rejected


@app.task(
    base=DatabaseTask,
    bind=True,
    autoretry_for=(psycopg2.Error,),
    max_retries=None,
    retry_backoff=True,
)
def bill(self, order):
    with self.database() as database:
        database.cursor().execute(
            "insert into invoices values (%s) on conflict do nothing", [order["id"]]
        )
