"""Runs one broker of Faultline or of Apache Kafka with the same settings, and a listener for each
security protocol that is named."""

import subprocess

from clusters import Failed, Kafka, free_addresses, run, wait_for


class Broker:
    """A subclass has `name`, `pid` and close(). The listener PLAINTEXT is always there: admin()
    uses it."""

    def __init__(self, program, directory, protocols, settings):
        self.program, self.directory = program, directory
        directory.mkdir(parents=True)
        names = sorted({"PLAINTEXT", *protocols})
        *addresses, self.spare_address = free_addresses(len(names) + 1)
        self.addresses = dict(zip(names, addresses))
        self.settings = {
            "listeners": ",".join(f"{name}://{address}" for name, address in self.addresses.items())
        } | settings

    def admin(self, *words):
        return run(self.program, *words, "-b", self.addresses["PLAINTEXT"], "--timeout", 30_000)


class FaultlineBroker(Broker):
    name = "Faultline"

    def __init__(self, program, directory, protocols, settings, wrapper=(), options=()):
        """`wrapper` is a command that runs the broker, and `options` are those of
        `faultline broker`."""
        super().__init__(program, directory, protocols, settings)
        properties = directory / "broker.properties"
        properties.write_text("".join(f"{key}={value}\n" for key, value in self.settings.items()))
        command = [
            *wrapper,
            program,
            "broker",
            "--data",
            directory / "data",
            "--config",
            properties,
            *options,
        ]
        with open(directory / "log", "w") as log:
            self.process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=log)
        self.pid = self.process.pid
        if not self.process.stdout.readline():  # it says that it is ready
            raise Failed(f"the broker has not started: {(directory / 'log').read_text()}")

    def close(self):
        self.process.terminate()
        self.process.communicate()


class KafkaBroker(Broker):
    name = "Apache Kafka"

    def __init__(self, program, directory, protocols, settings, jars):
        super().__init__(program, directory, protocols, settings)
        self.settings["listeners"] += f",CONTROLLER://{self.spare_address}"
        self.settings["controller.quorum.voters"] = f"1@{self.spare_address}"
        self.settings["listener.security.protocol.map"] = (
            "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL"
        )
        self.kafka = Kafka(
            program,
            directory,
            jars,
            [f"{key}={value}" for key, value in self.settings.items()],
            nodes=(1,),
        )
        self.kafka.start()
        self.pid = self.kafka.pids[1]
        try:
            wait_for("a response of Apache Kafka", lambda: self.admin("topic", "list", "--json"))
        except BaseException:
            self.close()
            raise

    def close(self):
        self.kafka.close()
