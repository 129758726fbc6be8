"""Clusters of Faultline with TLS, logins and ACLs."""

import json
import subprocess

from bench.versus.clusters import Cluster, Faultline, free_addresses, run
from interop.certificates import LOOPBACK, Identity
from interop.tokens import Issuer

MECHANISMS = ("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER")
PASSWORD = "open-sesame"  # of every ordinary user


class UpSecure(Faultline):
    """What `faultline cluster up --secure` makes. The fixture acts as its administrator."""

    def start(self):
        self.home = self.directory / "faultline"
        self.kcat_options = "-F", self.home / "client.properties"
        super().start("--secure")

    def admin(self, *words, through=None):
        return super().admin(
            *words, "--command-config", self.home / "client.properties", through=through
        )


class ManyListeners(Cluster):
    """Each node has a listener of each protocol. The fixture uses PLAINTEXT, whose anonymous user
    is the only super user.

    PLAIN knows the user `PLAIN`. The name in a certificate of `authority`, or in a token of
    `issuer`, is a user too.
    """

    PROTOCOLS = ("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL")

    def __init__(self, program, directory, settings, nodes):
        super().__init__(program, directory, settings, nodes)
        names = (*self.PROTOCOLS, "CONTROLLER")
        free = iter(free_addresses(len(names) * len(nodes)))
        self.listeners = {name: {node: next(free) for node in nodes} for name in names}
        self.addresses, self.processes = self.listeners["PLAINTEXT"], []
        self.authority, self.issuer = (
            Identity(self.directory, "authority"),
            Issuer(self.directory, "issuer"),
        )

    def bootstrap_of(self, protocol):
        return ",".join(self.listeners[protocol].values())

    def start(self):
        key, keys = self.directory / "cluster.key", self.directory / "keys.json"
        run(self.program, "key", "create", key)
        keys.write_text(json.dumps({"keys": [self.issuer.key]}))
        voters = {
            node: f"{node}@{address}" for node, address in self.listeners["CONTROLLER"].items()
        }
        first_voters = ",".join(f"{voter}:{node:B>21}A" for node, voter in voters.items())
        for node in self.nodes:
            data, properties = self.directory / str(node), self.directory / f"{node}.properties"
            run(
                self.program,
                "format",
                "--data",
                data,
                "--node-id",
                node,
                "--cluster-id",
                "secured",
                "--key",
                key,
                "--initial-voters",
                first_voters,
            )
            settings = {
                "node.id": node,
                "process.roles": "broker,controller",
                "log.dirs": data,
                "listeners": ",".join(
                    f"{name}://{addresses[node]}" for name, addresses in self.listeners.items()
                ),
                "controller.listener.names": "CONTROLLER",
                "controller.quorum.bootstrap.servers": ",".join(voters.values()),
                "ssl.keystore.location": self.authority.issue(f"node-{node}", hosts=LOOPBACK).store,
                "ssl.truststore.location": self.authority.certificate,
                "listener.name.ssl.ssl.client.auth": "required",
                "ssl.principal.mapping.rules": "RULE:CN=(.*)/$1/",
                "sasl.enabled.mechanisms": ",".join(MECHANISMS),
                "sasl.jaas.config": f'PlainLoginModule required user_PLAIN="{PASSWORD}";',
                "sasl.oauthbearer.jwks.endpoint.url": keys.as_uri(),
                "sasl.oauthbearer.expected.issuer": "us",
                "sasl.oauthbearer.expected.audience": "kafka",
                "super.users": "User:ANONYMOUS",
                "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            }
            properties.write_text(
                "\n".join(
                    [*(f"{key}={value}" for key, value in settings.items()), *self.settings, ""]
                )
            )
            with open(self.directory / f"{node}.log", "w") as log:
                self.processes.append(
                    subprocess.Popen(
                        [self.program, "broker", "--config", properties], stdout=log, stderr=log
                    )
                )

    def close(self):
        for process in self.processes:
            process.kill()
            process.wait()
