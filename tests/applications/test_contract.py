"""Tests the contract of each server that Debian has. The others are ecosystem tests."""

import pytest

from applications import contract
from applications.case import AppCase
from support.program import FAULTLINE, ROOT

needs = pytest.mark.needs


def test_each_server_has_a_contract():
    folders = {one.name for one in (ROOT / "app/servers").iterdir() if one.is_dir()}
    assert folders <= contract.CONTRACTS.keys()


@pytest.mark.ci
class Contract(AppCase):
    def keeps(self, server):
        self.assertEqual(contract.check(FAULTLINE, self.folder, server), "")

    def test_kafka(self):
        self.keeps("kafka")

    def test_http(self):
        self.keeps("http")

    def test_tcp(self):
        self.keeps("tcp")

    def test_zookeeper(self):
        self.keeps("zookeeper")

    def test_schema_registry(self):
        self.keeps("schema-registry")

    @needs("app/redis", "redis-server")
    def test_redis(self):
        self.keeps("redis")

    @needs("app/nats", "nats-server")
    def test_nats(self):
        self.keeps("nats")

    @needs("app/rabbitmq", "rabbitmq-server")
    def test_rabbitmq(self):
        self.keeps("rabbitmq")

    @needs("psql")
    def test_postgres(self):
        self.keeps("postgres")

    @needs("mariadbd")
    def test_mariadb(self):
        self.keeps("mariadb")
