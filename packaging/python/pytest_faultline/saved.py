"""Saved failures: the scenario of a report, in a form that can be committed.

A report names its directory and its interpreter by absolute paths. Another clone would then fail to
start the application, or would silently test the code of the first clone.
"""

import json
import os
import re
import sys

SUFFIX = ".faultline.toml"


def replace_path(scenario, path, replacement):
    """Replaces `path` where it begins a string, or a value as in "--config=PATH/app.ini"."""
    in_toml = json.dumps(str(path), ensure_ascii=False)[1:-1]
    return re.sub(rf'(?<=["=]){re.escape(in_toml)}(?=["/])', replacement, scenario)


def save(report_folder, root):
    """Writes the report's scenario with paths relative to `root`. Returns: the new file."""
    report = json.loads((report_folder / "report.json").read_text(encoding="utf-8"))
    scenario = replace_path(report["scenario"], sys.executable, "python3")
    for spelling in (root, os.path.realpath(root)):
        scenario = replace_path(scenario, spelling, ".")

    path = report_folder.with_name(report_folder.name + SUFFIX)
    header = f"# A failure that Faultline has found: {report['anomaly']}.\n# seed {report['seed']}"
    path.write_text(f"{header}\n\n{scenario}", encoding="utf-8")
    return path
