"""Tests the program that `./dev demo` builds, which has only the core."""

import pytest

from support.program import ANY_STATUS, BUILD, ROOT, faultline

CORE = [BUILD / "tests/faultline_core"]
ADVICE = "./dev build --app"


@pytest.mark.parametrize("command", ["init", "app", "debug", "reference schema"])
def test_a_command_of_app_is_listed_and_says_how_to_get_it(command):
    *path, name = command.split()
    assert f"  {name} " in faultline(*path, "--help", program=CORE).stdout
    for more in ((), ("--help",), ("--reads", "in", "--", "true")):
        assert ADVICE in faultline(*path, name, *more, program=CORE, status=2).stderr


@pytest.mark.parametrize("program", ['command = ["true"]\nwrites = ["t"]', 'use = "redis"'])
def test_so_does_a_scenario_with_an_application(program, folder):
    (folder / "s.toml").write_text(f'topic = [{{ name = "t" }}]\n[[program]]\n{program}\n')
    assert ADVICE in faultline("run", "s.toml", program=CORE, status=2).stderr


@pytest.mark.parametrize("name", ["examples/failover.toml", "scenarios/random.toml"])
def test_a_seed_has_the_same_hash_with_and_without_app(name):
    words = "run", ROOT / name, "--seeds", "1..2", "--no-shrink", "--json"
    whole, core = (
        [seed["hash"] for seed in faultline(*words, status=ANY_STATUS, **options).json["seeds"]]
        for options in ({}, {"program": CORE})
    )
    assert whole == core
