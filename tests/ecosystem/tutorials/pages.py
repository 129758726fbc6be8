"""The pages whose commands are run, with what each one says only in prose.

An entry names its steps by a piece of their command, or of the output that the page shows.
"""

from dataclasses import dataclass, field


@dataclass
class Page:
    path: str
    skipped: dict = field(default_factory=dict)  # The value is the reason.
    typed_as: dict = field(default_factory=dict)  # In the value, {} is the page's command.
    fail: tuple = ()  # These steps end with status 1, although the page shows no verdict.
    varying: tuple = ()  # Regular expressions for output that differs from run to run.
    downloads: bool = False
    exact: bool = False  # A simulation must print each line that is shown, with its numbers.


def in_service(name):
    return f'cd "$CLONE"/examples/services/{name} && {{}}'


COMPILES = "it compiles"
INSTALLED = "`./dev ecosystem` installs these packages"

# tests/cli/test_readme.py follows this page with each change.
README = Page("README.md", skipped={"./dev test": COMPILES}, exact=True)

PAGES = {
    "quick-start": Page(
        "docs/tutorials/quick-start.md", skipped={"sudo apt": INSTALLED, "/tmp/venv": INSTALLED}
    ),
    "systems": Page(
        "docs/tutorials/test-a-system.md",
        typed_as={"go build": 'cd "$CLONE"/examples/systems/tickets && {}'},
        downloads=True,
    ),
    "applications": Page("docs/tutorials/test-an-application.md", downloads=True),
    "services": Page(
        "docs/guides/applications/services.md",
        skipped={"sudo apt install": INSTALLED, "/tmp/venv": INSTALLED},
        typed_as={
            "mvn -q package": in_service("spring-postgres"),
            "shop.py": in_service("outbox"),
            "charge.py": in_service("payments"),
            "/tmp/avro": in_service("avro"),
            "ledger.py": in_service("chain"),
        },
        downloads=True,
    ),
    "coverage": Page(
        "docs/guides/applications/coverage.md",
        typed_as={"-m venv": in_service("payments"), "for artifact": 'cd "$CLONE" && {}'},
        downloads=True,
    ),
    "testing": Page("docs/tutorials/test-a-cluster.md"),
    "machines": Page(
        "docs/tutorials/state-machines.md",
        skipped={"build/machines": "tests/examples/test_other_projects.py builds and runs it"},
        typed_as={"-m pytest": "{} --hypothesis-seed=1"},
        fail=("--faultline-bug",),
        # The model or a checker may notice the loss first, after other steps.
        varying=(r"AssertionError: .*", r"(?<=state\.)\w+"),
    ),
    "checkers": Page(
        "docs/tutorials/check-a-history.md",
        typed_as={"history.json: valid": "sed -i 4s/ok/info/ history.json && {}"},
    ),
    "broker": Page("docs/tutorials/run-a-cluster.md"),
    "share-groups": Page("docs/guides/servers/share-groups.md"),
    "share-workers": Page("docs/guides/applications/share-groups.md", downloads=True),
    "zookeeper": Page(
        "docs/tutorials/run-zookeeper.md",
        typed_as={
            "--data /tmp/zk": "{} & first_server=$!",
            "cluster up": "kill $first_server && wait $first_server && {}",
            # A reader types more slowly than Bob asks for the lock.
            "ls -s $Z /lock": "until {} | grep 0000000001; do sleep 0.2; done >/dev/null; {}",
        },
        fail=("BadVersion",),
        varying=(
            r"\S+T\S+Z",  # a time
            r"\d+(?= running)|(?<=:)\d{5}",  # a process or a port
            r"leader|follower",
            r"0x\w{15}|\w{32}(?=__lock)|(?<=token )\d+",  # a session, a lock or its token
        ),
    ),
    "internals": Page(
        "docs/internals/tutorial.md",
        skipped={
            "./dev test": COMPILES,
            "git restore": "breaking the rule needs a build, so the hunt tests the correct program",
        },
        typed_as={"./dev hunt": "{} --runs 10"},
    ),
}
