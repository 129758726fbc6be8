"""A Celery task that writes an invoice for each order.

With FAULTY=1 it has Celery's default, which acknowledges a task before it runs.
"""

import os

import psycopg2
from celery import Celery, Task
from celery.exceptions import Reject

app = Celery("tasks", broker=os.environ.get("AMQP_URL") or os.environ["REDIS_URL"])
app.conf.update(
    task_acks_late=not os.environ.get("FAULTY"),
    task_reject_on_worker_lost=True,
    broker_connection_max_retries=None,
    broker_transport_options={"confirm_publish": True},  # A retry publishes the task again.
)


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
