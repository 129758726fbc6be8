"""Tests that a faulty program gets just its fix, and that following the fix removes the failure."""

import functools
import re

import pytest

from applications.generated import runner
from applications.generated.fixes import PAIRS, WITHOUT_PAIR
from applications.mistakes import MISTAKES, app, found_no_failure
from ecosystem.real_services import STORES, install_store
from support.program import FAULTLINE

pytestmark = pytest.mark.ci
built_once = functools.cache(runner.build)


def test_each_fix_has_a_pair_of_programs_or_a_reason():
    sources = "".join(path.read_text() for path in runner.HERE.parents[2].glob("app/**/*.cc"))
    fixes = set(re.findall(r'\{[\w:]+,\s+[\w:]*(?:input|output|either),\s+"([a-z-]+)",', sources))
    paired = {pair.fix for pair in PAIRS} | {mistake.name for mistake in MISTAKES}
    assert fixes - paired == set(" ".join(WITHOUT_PAIR.values()).split())


def in_rotation(pair):
    # A pair takes seconds, and with RabbitMQ minutes.
    mark = pytest.mark.nightly(every=7 if pair.broker == "rabbitmq" else 3)
    return pytest.param(pair, marks=mark, id=f"{pair.broker}:{pair.fix}")


@pytest.mark.needs("go")
@pytest.mark.parametrize("pair", [in_rotation(pair) for pair in PAIRS])
def test_following_the_fix_removes_the_failure(pair, tmp_path):
    def result_of(program, *more):
        options = "--jobs", 1, "--settle", "2m", "--out", tmp_path / "report", *more
        faults = "--faults", *pair.options.split()
        folder = built_once(pair.broker).parent
        return app(FAULTLINE, folder, *options, *faults, *program.arguments())

    faulty = result_of(pair.program(follows_fix=False))
    assert runner.mistakes_in(faulty) == {pair.fix}, faulty["text"]

    # The fixed program has other requests, so the same fault may come somewhat later.
    runs = faulty["failure"]["first_in_run"] + 3
    fixed = result_of(pair.program(follows_fix=True), "--runs", runs)
    assert fixed.get("runs") and "failure" not in fixed, fixed["text"]
    assert fixed["inconclusive_runs"] == 0, fixed["text"]


@pytest.mark.nightly(every=7)
def test_an_id_from_the_record_removes_the_duplicates_in_a_store(tmp_path):
    def result_of(source):
        options = "--guarantee", "exactly-once", "--faults", "kill", "--runs", 4, "--settle", "1m"
        channels = "--reads", "orders", *STORES["mongodb"].options
        return app(FAULTLINE, tmp_path, *channels, *options, "--", "venv/bin/python", source)

    with install_store("mongodb", tmp_path):
        source = (tmp_path / "to_mongodb.py").read_text()
        (tmp_path / "faulty.py").write_text(source.replace('"_id": order', '"order": order'))
        faulty, fixed = result_of("faulty.py"), result_of("to_mongodb.py")
    assert runner.mistakes_in(faulty) == {"store-not-idempotent"}, faulty["text"]
    assert found_no_failure(fixed), fixed["text"]
