"""Real servers with TLS, and the certificates for them, for tls_mistakes.py. Each node has a
loopback address of its own, so that its neighbour's certificate does not fit it."""

import base64
import contextlib
import dataclasses
import itertools
import json
import os
import socket
import ssl
import subprocess
import time

TIMEOUT = 45  # seconds; only a case that fails waits this long
DAY = 86400
AUTHORITY_CONFIG = """[ca]
default_ca = own
[own]
database = index
new_certs_dir = .
rand_serial = yes
unique_subject = no
default_md = sha256
policy = any
[any]
commonName = supplied
"""


def soon(condition, seconds=TIMEOUT):
    limit = time.monotonic() + seconds
    while not (result := condition()) and time.monotonic() < limit:
        time.sleep(0.3)
    return result


def replace_file(path, text):
    """Replaces the file in one step. None removes it."""
    if text is None:
        path.unlink(missing_ok=True)
        return
    path.with_suffix(".new").write_text(text)
    path.with_suffix(".new").rename(path)


def host_of(node):
    return f"127.0.0.{node + 1}"


@dataclasses.dataclass(frozen=True)
class Stores:
    """The content of a node's two files. None is a file that is missing."""

    key: str | None
    trust: str | None


class Authorities:
    """Two roots, `old` and `new`, and `middle`, which is signed by `old`. It uses `openssl ca`,
    because no other command of OpenSSL 3.0 can set the start of validity."""

    def __init__(self, folder):
        self.folder = folder
        folder.mkdir()
        (folder / "index").touch()
        (folder / "config").write_text(AUTHORITY_CONFIG)
        extensions = "basicConstraints=critical,CA:TRUE\nkeyUsage=critical,keyCertSign"
        self.old = self.sign("old", "old", None, extensions)[1]
        self.new = self.sign("new", "new", None, extensions)[1]
        self.middle = self.sign("middle", "middle", "old", extensions)[1]

    def sign(self, file, name, by, extensions, days=(-1, 30)):
        """Returns a new key and its certificate."""
        start, end = (
            time.strftime("%y%m%d%H%M%SZ", time.gmtime(time.time() + DAY * d)) for d in days
        )
        (self.folder / "extensions").write_text(extensions)
        signer = f"-cert {by}.crt -keyfile {by}.key" if by else f"-selfsign -keyfile {file}.key"
        for command in (
            f"req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN={name} "
            f"-keyout {file}.key -out request",
            f"ca -batch -notext -config config -in request -out {file}.crt {signer} "
            f"-extfile extensions -startdate {start} -enddate {end}",
        ):
            subprocess.run(
                ["openssl", *command.split()], cwd=self.folder, check=True, capture_output=True
            )
        return tuple((self.folder / f"{file}.{end}").read_text() for end in ("key", "crt"))

    def pair(self, node, by="old", name=None, host=None, usage="serverAuth,clientAuth", **more):
        extensions = f"subjectAltName=IP:{host or host_of(node)}\nextendedKeyUsage={usage}"
        return self.sign("leaf", name or f"node-{node}", by, extensions, **more)

    def store(self, node, **options):
        return "".join(self.pair(node, **options))


class Servers:
    """What brokers and ZooKeeper servers have in common."""

    def __init__(self, folder, programs, authorities, asks_for_certificates):
        """`programs` has the program of each node, and under 0 that of the operator."""
        self.folder, self.programs, self.asks = folder, programs, asks_for_certificates
        self.running, self.ports, self.versions = {}, {}, itertools.count()
        self.stores, self.paths = {}, {node: [] for node in self.nodes}
        self.clients = {authorities.old: authorities.store(0)}
        self.clients[authorities.new] = authorities.store(0, by="new")
        (folder / "roots.pem").write_text(authorities.old + authorities.new)
        self.run("key", "create", "cluster.key")
        self.reserved = contextlib.ExitStack()
        for node in self.nodes:
            self.write_new_files(node, Stores(authorities.store(node), authorities.old))
            self.configure(node)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for node in list(self.running):
            self.stop(node, kill=True)
        self.reserved.close()

    def address(self, node, name):
        """The socket stays bound, so that no other process gets the port while the node is down."""
        if (node, name) not in self.ports:
            holder = self.reserved.enter_context(socket.socket())
            holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            holder.bind((host_of(node), 0))
            self.ports[node, name] = holder.getsockname()[1]
        return f"{host_of(node)}:{self.ports[node, name]}"

    def run(self, *words, text="", program=None):
        return subprocess.run(
            [program or self.programs[0], *map(str, words)],
            cwd=self.folder,
            input=text,
            capture_output=True,
            text=True,
            timeout=4 * TIMEOUT,
        )

    def start(self, node):
        with open(self.folder / f"{node}.log", "a") as log:
            self.running[node] = subprocess.Popen(
                [self.programs[node], self.command, "--config", f"{node}.conf"],
                cwd=self.folder,
                stdout=log,
                stderr=log,
            )

    def start_those_down(self):
        for node in self.nodes:
            if node not in self.running or self.running[node].poll() is not None:
                self.start(node)

    def stop(self, node, kill=False):
        process = self.running.pop(node)
        process.kill() if kill else process.terminate()
        process.wait()

    def write_files(self, node, stores, paths):
        self.stores[node] = stores
        for key, trust in paths:
            replace_file(trust, stores.trust)
            replace_file(key, stores.key)

        # The operator's certificate comes from the first authority that all nodes trust.
        for root, client in self.clients.items():
            if all(root in (each.trust or "") for each in self.stores.values()):
                replace_file(self.folder / "client.pem", client)
                break

    def write_new_files(self, node, stores):
        version = next(self.versions)
        paths = tuple(self.folder / f"{node}-{kind}-{version}.pem" for kind in ("key", "trust"))
        self.paths[node].append(paths)
        self.write_files(node, stores, [paths])

    def health(self):
        """Returns whether the command has succeeded, and its problems."""
        done = self.run("health", "--json", *self.target(self.nodes))
        return done.returncode == 0, json.loads(done.stdout).get("problems", [])

    def responds(self, node):
        """A node that refuses the operator's certificate cannot name its files."""
        return self.run("health", *self.target([node])).returncode in (0, 1)

    def is_healthy(self):
        return self.health()[0]

    def certificate_of(self, node):
        """Returns the certificate that a client gets and accepts, as PEM, or None."""
        context = ssl.create_default_context(cafile=self.folder / "roots.pem")
        context.load_cert_chain(self.folder / "client.pem")
        host, port = self.address(node, "secure").split(":")
        with (
            contextlib.suppress(OSError),
            socket.create_connection((host, port), TIMEOUT) as plain,
            context.wrap_socket(plain, server_hostname=host) as secure,
        ):
            return ssl.DER_cert_to_PEM_cert(secure.getpeercert(binary_form=True))
        return None


class Brokers(Servers):
    """Three nodes with both roles."""

    command = "broker"
    nodes = voters = serving = (1, 2, 3)
    allows_new_names = False

    def configure(self, node):
        key, trust = self.paths[node][-1]
        roles = ["broker"] * (node in self.serving) + ["controller"] * (node in self.voters)
        voters = ",".join(f"{voter}@{self.address(voter, 'quorum')}" for voter in self.voters)
        settings = {
            "node.id": node,
            "cluster.id": "c",
            "process.roles": ",".join(roles),
            "log.dirs": self.folder / str(node),
            "controller.quorum.bootstrap.servers": voters,
            "listener.security.protocol.map": "SSL:SSL,CONTROLLER:SSL",
            "ssl.keystore.location": key,
            "ssl.truststore.location": trust,
            "ssl.client.auth": "required" if self.asks else "none",
            "ssl.allow.dn.changes": str(self.allows_new_names).lower(),
            "ssl.allow.san.changes": str(self.allows_new_names).lower(),
        }
        if node in self.serving:
            settings["listeners"] = f"SSL://{self.address(node, 'secure')}"
        if node in self.voters:
            settings["controller.listeners"] = self.address(node, "quorum")
        replace_file(
            self.folder / f"{node}.conf", "".join(f"{k}={v}\n" for k, v in settings.items())
        )

    def found(self):
        (self.folder / "client.conf").write_text(
            "security.protocol=SSL\nssl.ca.location=roots.pem\nssl.keystore.location=client.pem\n"
        )
        voters = ",".join(
            f"{voter}@{self.address(voter, 'quorum')}:A"
            + base64.urlsafe_b64encode(os.urandom(16)).decode()[1:22]
            for voter in self.voters
        )
        for node in self.nodes:
            words = f"format --data {node} --node-id {node} --cluster-id c --key cluster.key"
            initial = ["--initial-voters", voters] if node in self.voters else []
            self.run(*words.split(), *initial, program=self.programs[node]).check_returncode()
        self.start_those_down()
        count = len(self.serving)
        create = (
            f"topic create t --partitions {count} --replication-factor {count} "
            f"--set min.insync.replicas={count - 1}"
        )
        return soon(lambda: self.ask(*create.split()).returncode == 0)

    def target(self, nodes):
        servers = ",".join(self.address(node, "secure") for node in nodes if node in self.serving)
        return "-b", servers, "--command-config", "client.conf"

    def ask(self, *words, text=""):
        return self.run(*words, *self.target(self.running), text=text)

    def set_stores(self, node):
        """Names the newest files in the metadata. Returns whether the broker accepts them."""
        settings = [
            f"listener.name.{listener}.ssl.{store}.location={path}"
            for listener in ("ssl", "controller")
            for store, path in zip(("keystore", "truststore"), self.paths[node][-1])
        ]
        return (
            self.run("config", "set", "broker", node, *settings, *self.target([node])).returncode
            == 0
        )

    def leader(self):
        return int(soon(lambda: self.ask("quorum", "describe").stdout).split()[1])

    def takes_a_write(self):
        """The setting needs the quorum, and the records need a leader for each partition."""
        requests = [("config", "set", "topic", "t", f"retention.ms={time.time_ns() // 10**6}")]
        requests += [("produce", "t", "--partition", index) for index in range(len(self.serving))]
        return all(self.ask(*words, text="x\n").returncode == 0 for words in requests)


class LenientBrokers(Brokers):
    """The nodes accept a new subject and new hosts on a reload."""

    allows_new_names = True


class SeparateRoles(Brokers):
    """Three dedicated controllers and two brokers."""

    nodes, voters, serving = (1, 2, 3, 4, 5), (1, 2, 3), (4, 5)


class ZooKeeper(Servers):
    """Three servers, which have TLS only towards their clients."""

    command = "zookeeper"
    nodes = serving = (1, 2, 3)

    def configure(self, node):
        key, trust = self.paths[node][-1]
        (self.folder / str(node)).mkdir(exist_ok=True)
        (self.folder / str(node) / "myid").write_text(str(node))
        lines = [
            f"dataDir={self.folder / str(node)}",
            f"secureClientPort={self.address(node, 'secure').split(':')[1]}",
            f"secureClientPortAddress={host_of(node)}",
            f"ssl.keyStore.location={key}",
            f"ssl.trustStore.location={trust}",
            f"ssl.clientAuth={'need' if self.asks else 'none'}",
        ]
        for each in self.nodes:
            election = self.address(each, "election").split(":")[1]
            quorum, plain = self.address(each, "quorum"), self.address(each, "plain")
            lines.append(f"server.{each}={quorum}:{election};{plain}")
        replace_file(self.folder / f"{node}.conf", "\n".join(lines) + "\n")

    def found(self):
        self.start_those_down()
        return True

    def target(self, nodes):
        return "--zookeeper", ",".join(self.address(node, "plain") for node in nodes)

    def leader(self):
        def leads(node):
            host, port = self.address(node, "plain").split(":")
            with socket.create_connection((host, port), TIMEOUT) as connection:
                connection.sendall(b"srvr")
                return "Mode: leader" in connection.makefile().read()

        return soon(lambda: next(filter(leads, self.nodes), None))

    def takes_a_write(self):
        servers = self.target(self.running)[1]
        return (
            self.run("znode", "create", f"/{time.time_ns()}", "--server", servers).returncode == 0
        )
