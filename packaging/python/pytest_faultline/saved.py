"""Saved failures: the scenario of a report, in a form that can be committed.

A report names its directory and its interpreter by absolute paths. Another clone would then fail to
start the application, or would silently test the code of the first clone.
"""

import json
import os
import re
import sys

from . import program

SUFFIX = ".faultline.toml"
ABSOLUTE_PATH = re.compile(r'^(?:command|directory|input) = .*?["=](/[^"]*)', re.MULTILINE)


def replace_path(scenario, path, replacement):
    """Replaces `path` where it begins a string, or a value as in "--config=PATH/app.ini"."""
    in_toml = json.dumps(str(path), ensure_ascii=False)[1:-1]
    return re.sub(rf'(?<=["=]){re.escape(in_toml)}(?=["/])', replacement, scenario)


def portable_scenario(report_folder, root):
    """Returns: the report's scenario, with the paths of the repository relative to `root`."""
    report = json.loads((report_folder / "report.json").read_text(encoding="utf-8"))
    scenario = replace_path(report["scenario"], sys.executable, "python3")
    repository = next((up for up in (root, *root.parents) if (up / ".git").exists()), root)
    for folder in (root, repository):
        for spelling in (folder, os.path.realpath(folder)):
            scenario = replace_path(scenario, spelling, os.path.relpath(folder, root))

    header = f"# A failure that Faultline has found: {report['anomaly']}.\n# seed {report['seed']}"
    return f"{header}\n\n{scenario}"


def needs_set_up(path, root, plain_environment):
    """Returns: whether the failure is gone if the file runs by itself."""
    words = "run", "--json", "--no-shrink", path
    ran = program.call(*words, directory=root, environment=plain_environment)
    # There is no JSON if a variable of `env` is not set. The saved test then asks for it.
    return bool(ran.stdout) and not json.loads(ran.stdout)["violated"]


def keep(report_folder, root, plain_environment):
    """Saves the failure beside its report. Returns: the advice on how to make it a test."""
    scenario = portable_scenario(report_folder, root)
    path = report_folder.with_name(report_folder.name + SUFFIX)
    path.write_text(scenario, encoding="utf-8")

    # A collected file runs without the fixtures of its test, so it could pass before any fix.
    if needs_set_up(path, root, plain_environment):
        path = path.replace(path.with_name(report_folder.name + ".toml"))
        return (
            "The failure does not repeat without the set-up of this test. To keep it, give a copy "
            f"of this file to faultline.run() in a test with the same set-up:\n{path}"
        )

    advice = f"To keep it as a test, copy this file among your tests:\n{path}"
    if absolute := ABSOLUTE_PATH.search(scenario):
        advice += f"\nIt names {absolute[1]}. If that is your code, make the path relative."
    return advice
