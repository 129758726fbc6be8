"""What a hunt of the benchmark tests: a release of the broker, an upgrade, or a client library."""

import os
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
SERVERS = ROOT / "examples/servers"


@dataclass(frozen=True)
class Target:
    release: str
    library: str = ""
    upgraded_from: str = ""

    @classmethod
    def of(cls, bug: dict[str, str], which: str = "faulty") -> Target:
        return cls(bug[which], bug.get("library", ""), bug.get("upgraded_from", ""))

    def __str__(self) -> str:
        if self.upgraded_from:
            return f"{self.upgraded_from}-to-{self.release}"
        return f"{self.library}-{self.release}" if self.library else self.release

    def install(self, program: Path) -> dict[str, str]:
        """Fetches and prepares the release, and returns the environment of its commands."""
        environment = os.environ | {"FAULTLINE": str(program)}
        if self.library:
            command = [sys.executable, "-B", "-m", "clients.install"]
            folder = subprocess.check_output(
                [*command, f"{self.library}@{self.release}"], cwd=ROOT / "tests", text=True
            )
            return environment | {"PATH": f"{folder.strip()}:{environment['PATH']}"}
        environment["KAFKA_VERSION"] = self.upgraded_from or self.release
        environment["KAFKA_NEW_VERSION"] = self.release if self.upgraded_from else ""
        subprocess.run(
            [SERVERS / "with", "kafka", "true"], env=environment, check=True, stdout=sys.stderr
        )
        return environment

    def hunt_command(self, program: Path) -> list[str | Path]:
        if self.library:
            return [program, "hunt", "--library", self.library]
        return [SERVERS / "kafka/hunt", *filter(None, [self.upgraded_from, self.release])]

    def run_command(self, program: Path) -> list[str | Path]:
        return [program, "run"] if self.library else [SERVERS / "with", "kafka", program, "run"]
