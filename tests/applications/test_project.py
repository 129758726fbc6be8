"""Tests `faultline init` and faultline.toml from the outside."""

import base64
import json
import pathlib
import re
import shutil
import tomllib

import pytest

from applications.case import PYTHON, InProject
from support.program import FAULTLINE
from support.tiers import has

WORKER = pathlib.Path(__file__).resolve().parent / "project/project_worker.py"


class Compose(InProject):
    def test_the_rules_of_the_specification(self):
        self.write(".env", "DB_USER=shop\nTOKEN='a$b-secret' # kept\nPORT=${UNSET:-15432}\n")
        self.write("app.env", "API_KEY=from-the-env-file\n")
        self.write("base/common.yaml", "services: {base: {environment: [LEVEL=info, GONE=1]}}")
        self.write("sql/2_rows.sql", "")
        self.write("sql/10_more.sql", "")
        self.write("sql/users.sh", "")
        self.write("cache.yaml", "services: {cache: {image: 'redis:1', hostname: memory}}")
        self.write(
            "compose.yaml",
            """
            include: [cache.yaml]
            x-login: &login {POSTGRES_USER: "${DB_USER}"}
            services:
              billing:
                build: .
                extends: {file: base/common.yaml, service: base}
                env_file: [app.env, {path: missing.env, required: false}]
                environment: {TOKEN: , PRICE: "5$$", EMPTY: $NOT_SET, CONFIG: /etc/app/a.ini}
                volumes: ["./conf:/etc/app:ro"]
              db:
                image: docker.io/library/postgres
                environment: {<<: *login, POSTGRES_DB: orders}
                ports: ["127.0.0.1:${PORT}:5432"]
                volumes: [{type: bind, source: ./sql, target: /docker-entrypoint-initdb.d}]
              events:
                image: confluentinc/cp-kafka:7.5.0
                environment: [KAFKA_ADVERTISED_LISTENERS=A://events:29093]
              topics:
                image: confluentinc/cp-kafka:7.5.0
                command: kafka-topics --create --topic audit
              charts: {image: grafana/grafana}
              warehouse: {image: clickhouse/clickhouse-server}
              broker: {image: nats, profiles: [extra]}
            """,
        )
        self.write(
            "compose.override.yaml",
            "services: {billing: {environment: {LEVEL: debug, GONE: !reset null}}}",
        )

        text, test = self.draft()
        self.assertEqual(
            test["environment"],
            {
                "LEVEL": "debug",
                "TOKEN": "${TOKEN}",
                "PRICE": "5$$",
                "EMPTY": "${NOT_SET:-}",
                "CONFIG": "conf/a.ini",
            },
        )
        self.assertEqual(test["env_file"], ["app.env"])
        self.assertEqual(test["broker_addresses"], ["events:9092", "events:29093"])
        self.assertEqual((test["topics"], test["like"]), (["audit"], "kafka-3"))
        self.assertLess(text.index("sql/2_rows.sql"), text.index("sql/10_more.sql"))
        for word in (
            "postgres://${DB_USER}@db:5432/orders",
            "postgres://localhost:15432",
            "redis://memory:6379",
            "has version 1 of redis" if shutil.which("redis-server") else "is not installed",
            "sql/users.sh",
            "monitoring: charts",
            "warehouse (clickhouse/clickhouse-server)",
            "broker (extra)",
        ):
            self.assertIn(word, text)
        self.assertNotRegex(text, "secret|from-the-env-file|missing.env")
        if has("app/nats"):
            self.assertIn("nats://broker:4222", self.draft("--profile", "extra")[0])

    def test_where_projects_keep_the_file(self):
        for path in ("deploy/local/compose.yaml", ".devcontainer/dev.yaml", "own.yaml"):
            self.write(path, "services: {cache: {image: redis}}")
        self.write("deploy/compose.yaml", "services: {charts: {image: grafana/grafana}}")
        self.assertIn("From deploy/local/compose.yaml", self.draft()[0])
        self.write(".devcontainer/devcontainer.json", '{\n"dockerComposeFile": ["dev.yaml",], // a')
        self.assertIn("From .devcontainer/dev.yaml", self.draft()[0])
        self.write(".env", "COMPOSE_FILE=own.yaml")
        self.assertIn("From own.yaml", self.draft()[0])

    def test_unknown_images_jobs_and_built_services(self):
        self.write(".env", "KEY=top-secret")
        self.write("sql/1_orders.sql", "create table a (b int);\n-- +goose Down\ndrop table a;")
        self.write("api/target/api-1.jar", "")
        self.write(
            "api/Dockerfile",
            """
            FROM maven AS build
            WORKDIR /src
            COPY . .
            FROM jre
            WORKDIR /app
            ENV PREFIX=/api
            COPY --from=build /src/target/*.jar app.jar
            CMD java $OPTIONS \\
                -jar /app/app.jar
            """,
        )
        self.write(
            "compose.yaml",
            """
            services:
              db: {image: corp/base:7, ports: [5432], environment: {POSTGRES_DB: shop}}
              viewer: {image: corp/viewer, environment: {POSTGRES_DB: shop, POSTGRES_HOST: db}}
              schema: {image: corp/goose, volumes: ["./sql:/sql"]}
              seed: {build: api, command: ["echo", "a b", "--key=${KEY}"]}
              api: {build: api, depends_on: {seed: {condition: service_completed_successfully}}}
              worker: {build: api, command: "echo --db mysql://db"}
            """,
        )
        text = self.command(0, "init", "--no-watch", "--print").stdout
        (test,) = tomllib.loads(text)["test"].values()
        self.assertEqual(list(test["service"]), ["api", "worker"])
        self.assertEqual(
            test["service"]["api"],
            {
                "command": ["sh", "-c", "java $OPTIONS -jar ./target/api-1.jar"],
                "directory": "api",
                "environment": {"PREFIX": "/api"},
            },
        )
        self.assertIn("sed '/^-- +goose Down/,$d' sql/1_orders.sql", test["setup"][0])
        self.assertIn('"--key=${KEY}"', test["setup"][1])
        self.assertNotIn("top-secret", text)
        for words in ("'db' is taken to be postgres", "viewer (corp/viewer)", "stays pending"):
            self.assertIn(words, text.replace("\n# ", " "))

    def test_the_program_is_the_built_service_with_its_arguments(self):
        self.write("Dockerfile", "FROM python\nCMD python serve.py")
        self.write(
            "compose.yaml",
            """
            services:
              a: {build: ., command: python work.py}
              b: {build: .}
              replica: {build: .}
              kafka: {image: kafka, environment: {KAFKA_CREATE_TOPICS: "${UNSET}:1:1"}}
            """,
        )
        text = self.command(0, "init", "--no-watch", "--print", "--", "python3", "serve.py").stdout
        self.assertIn("the service 'b'", text)
        self.assertNotIn("topics", text)

    def test_the_test_has_the_shape_of_the_file(self):
        self.write("Dockerfile", "FROM go AS dev\nCMD air\nFROM base\nCMD sleep 9")
        self.write("sql/1.sql", "")
        self.write(
            "compose.yaml",
            """
            services:
              copy: {image: redis, command: redis-server --replicaof locks 6379}
              locks: {image: redis, ports: ["7001:6379"], command: --maxmemory 1mb}
              redis: {image: redis}
              users: {image: postgres}
              bills: {image: postgres}
              schema: {image: flyway, command: "-url=jdbc:postgresql://bills/a", volumes: [./sql:/s]}
              api: {build: {context: ., target: dev}, ports: ["81:80", "90:90"], restart: "no"}
              spare: {build: ., scale: 0}
              worker:
                build: .
                deploy: {replicas: "${WORKERS:-2}"}
                extra_hosts: ["outside:host-gateway"]
                environment: {API: "http://outside:81/v1"}
            """,
        )
        output = self.command(0, "init", "--no-watch").stdout
        text = (self.folder / "faultline.toml").read_text()
        (test,) = tomllib.loads(text)["test"].values()
        api, worker = test["service"].values()
        self.assertEqual(api, {"command": ["sleep", "9"], "addresses": ["outside:90"]})
        self.assertEqual((worker["count"], worker["environment"]["API"]), (2, "http://api:80/v1"))
        self.assertEqual(test["setup"], ["bills:sql/1.sql"])
        for url in ("redis://redis:", "locks=redis://copy:", "locks=redis://outside:7001"):
            self.assertIn('"' + url, text)
        for note in ("cluster with 'locks'", "0 replicas", "`restart` (api)", "file watcher"):
            self.assertIn(note, output)
            self.assertIn(note, text.replace("\n# ", " "))
        self.assertEqual(self.draft("--service", "worker")[1]["count"], 2)

    def test_a_login_is_escaped_for_its_url(self):
        login = """{POSTGRES_USER: "a'b@c", POSTGRES_DB: "50%41,$$x"}"""
        self.write("compose.yaml", f"services: {{db: {{image: postgres, environment: {login}}}}}")
        self.assertIn("postgres://a%27b%40c@db:5432/50%2541%2C%24x", self.draft()[0])

    def test_a_bad_file_is_refused_with_its_line(self):
        for text, message in (
            ("services:\n  a:\n  image: [", "compose.yaml:3"),
            ("services:\n  a:\n    image: ${TAG:?choose one}", "yaml:3: the variable TAG is"),
            ("services:\n  a:\n    extends: a", "yaml:3: the files or services refer"),
            ("include:\n  - other.yaml", "yaml:2: there is no file other.yaml"),
            ("services:\n  a:\n    ports: [1]", "yaml:2: the service 'a' has neither"),
        ):
            self.write("compose.yaml", text)
            self.assertIn(message, self.command(2, "init", "--", "true").stderr)
        self.assertFalse((self.folder / "faultline.toml").exists())


@pytest.mark.ci
class Init(InProject):
    def test_from_a_repository_to_a_verdict(self):
        self.write(".env", "HOST=payments.example\n")
        self.write("package.json", '{"name": "no-sample"}')
        self.write("docs/order-sample.json", '{"order": {"order_id": 17, "item": "tea"}}')
        self.write(
            "compose.yaml",
            """
            services:
              events: {image: "apache/kafka:4.0.0"}
              billing:
                build: .
                environment: {BROKERS: "events:9092", PAYMENTS: "http://${HOST}:8443"}
            """,
        )
        ran = self.command(0, "init", "--name", "billing", "--", PYTHON, WORKER, "early")
        self.assertEqual(ran.stdout.splitlines()[-1], f"{FAULTLINE} app")

        text = (self.folder / "faultline.toml").read_text()
        test = tomllib.loads(text)["test"]["billing"]
        self.assertEqual(test["reads"], ["shop.orders"])
        self.assertEqual(test["writes"], ["payments-example:POST /v1/charges"])
        self.assertIn('"order_id":{{number}}', test["input_template"])

        ran = self.command(1, "app", "--json", "--faults", "kill", "--runs", 2, folder="docs")
        self.assertEqual(json.loads(ran.stdout)["failure"]["mistake"], "commit-before-processing")
        scenario = (self.folder / "app-report/scenario.toml").read_text()
        self.assertIn('pass_environment = ["PAYMENTS"]', scenario)
        replay = ran.stderr.splitlines()[-1].split()
        self.assertIn("--exec", replay)
        self.command(1, *replay[1:], folder="docs")

        self.assertIn("--force", self.command(2, "init", "--", "true").stderr)
        self.assertEqual((self.folder / "faultline.toml").read_text(), text)

    def test_an_avro_schema_gives_a_record_for_the_registry(self):
        fields = [{"name": "id", "type": ["null", "string"]}, {"name": "cents", "type": "int"}]
        self.write("order.avsc", json.dumps({"type": "record", "name": "O", "fields": fields}))
        relay = WORKER.with_name("init_worker.py"), "relay"
        ran = self.command(0, "init", "--print", "--", PYTHON, *relay)

        test = tomllib.loads(ran.stdout)
        record = base64.b64decode(json.loads(test["input_template"])["value_base64"])
        self.assertEqual(record, b"\0\0\0\0\1\x02\x0c{{id}}\x02")
        self.assertEqual((test["setup"], test["with"]), (["order.avsc"], ["schema-registry"]))


@pytest.mark.ci
class ProjectFile(InProject):
    def test_each_test_runs_and_the_command_line_wins(self):
        self.write("app.env", "PAYMENTS=http://payments:8080\nBROKERS=nowhere:1\n")
        self.write(
            "faultline.toml",
            f"""
            reads = "shop.orders"
            writes = ["payments:POST /v1"]
            with = ["http://payments:8080"]
            input_template = '{{"order": "{{{{id}}}}"}}'
            env_file = "app.env"
            environment.BROKERS = "kafka:9092"
            records = 24
            settle = "1m"
            faults = ["move"]
            runs = 2
            [test.late]
            command = ["{PYTHON}", "{WORKER}"]
            [test.early]
            command = ["{PYTHON}", "{WORKER}", "early"]
            """,
        )
        ran = self.command(1, "app", "--json", "--faults", "kill", "--junit", "result.xml")
        result = json.loads(ran.stdout)
        self.assertEqual([one["violated"] for one in result["tests"].values()], [False, True])
        self.assertEqual(result["failure"]["report"], "app-report-early/report.html")
        self.assertTrue((self.folder / "result-late.xml").exists())
        self.assertIn("did you mean 'late'", self.command(2, "app", "--test", "lat").stderr)

    def test_a_mistake_gets_its_line(self):
        for line, message in (
            ('dead_leter = "a"', ":2:1: unknown key 'dead_leter'; did you mean 'dead_letter'?"),
            ("instances = 2", "did you mean 'count'?"),
            ('count = "2"', ":2:9: count: expected a number"),
            ("count = 99", ":2:1: count: Value 99 not in range"),
            ('budget = "soon"', ":2:1: budget: 'soon' is not a time"),
            ('with = ["postgress"]', ":2:1: with: unknown server 'postgress'"),
            ('environment.A = "${NOT_SET}"', "A: NOT_SET is not set"),
            ('env_file = "none.env"', ":2:1: env_file: none.env"),
        ):
            self.write("faultline.toml", f'command = ["true"]\n{line}')
            self.assertIn(message, self.command(2, "app").stderr)

    def test_each_option_is_a_key_and_has_an_example(self):
        keys = json.loads(self.command(0, "reference", "schema").stdout)["properties"]
        options = set(
            re.findall(r"^  (?:-\w,)?(--[a-z-]+)", self.command(0, "app", "-h").stdout, re.M)
        )
        # The file has ten keys of its own, and lacks --help, --file, --trust-checkout, --test,
        # --exec and --merge.
        self.assertEqual(len(keys) - 10, len(options) - 6)

        examples = (
            pathlib.Path(__file__).parents[1] / "testdata/every-project-key.toml"
        ).read_text()
        self.assertEqual(set(re.findall(r"^(\w+) = ", examples, re.M)), set(keys) - {"test"})
        self.write("faultline.toml", examples)
        self.assertIn("dotenv: docker/.env", self.command(2, "app").stderr)
