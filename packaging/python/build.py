"""Packs the program and its pytest plugin as a wheel: build.py STAGE ARCH VERSION OUT.

STAGE has bin/faultline, LICENSE and licenses/. A wheel is a zip file with a list of hashes
(PEP 427) and nothing is compiled here, so no build backend is needed. The same input gives the same
bytes.

A second wheel, for any platform, lacks the program. With it a project's dependencies also install
on a Mac, and the tests that need Faultline say there what to do.
"""

import argparse
import base64
import csv
import hashlib
import io
import pathlib
import stat
import zipfile

HERE = pathlib.Path(__file__).resolve().parent
PACKAGE = "pytest_faultline"
PROGRAM = f"{PACKAGE}/bin/faultline"

METADATA = """\
Metadata-Version: 2.4
Name: pytest-faultline
Version: {version}
Summary: Find out in pytest whether a message-driven application loses or duplicates records
License: Apache-2.0, and the licences of the libraries in the program
Classifier: Framework :: Pytest
Classifier: Operating System :: POSIX :: Linux
Classifier: Typing :: Typed
Requires-Python: >=3.15
Requires-Dist: pytest>=7
Requires-Dist: pluggy>=1.2
Description-Content-Type: text/markdown
"""
WHEEL = """\
Wheel-Version: 1.0
Generator: faultline
Root-Is-Purelib: false
Tag: {tag}
"""
ENTRY_POINTS = f"""\
[console_scripts]
faultline = {PACKAGE}.program:main

[pytest11]
faultline = {PACKAGE}.plugin
"""


def record_of(files, own_name):
    text = io.StringIO()
    rows = csv.writer(text, lineterminator="\n")
    for name, content in files.items():
        digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")
        rows.writerow([name, f"sha256={digest}", len(content)])
    rows.writerow([own_name, "", ""])
    return text.getvalue().encode()


def contents(stage, version, tag):
    """Returns: the bytes of each file, by its name in the wheel."""
    sources = sorted([*(HERE / PACKAGE).glob("*.py"), HERE / PACKAGE / "py.typed"])
    files = {f"{PACKAGE}/{source.name}": source.read_bytes() for source in sources}
    licences = [stage / "LICENSE"]
    if not tag.endswith("-any"):
        files[PROGRAM] = (stage / "bin/faultline").read_bytes()
        licences += sorted(path for path in (stage / "licenses").rglob("*") if path.is_file())

    info = f"{PACKAGE}-{version}.dist-info"
    metadata = METADATA.format(version=version)
    for licence in licences:
        files[f"{info}/licenses/{licence.relative_to(stage)}"] = licence.read_bytes()
        metadata += f"License-File: {licence.relative_to(stage)}\n"

    files[f"{info}/METADATA"] = f"{metadata}\n".encode() + (HERE / "README.md").read_bytes()
    files[f"{info}/WHEEL"] = WHEEL.format(tag=tag).encode()
    files[f"{info}/entry_points.txt"] = ENTRY_POINTS.encode()
    files[f"{info}/RECORD"] = record_of(files, f"{info}/RECORD")
    return files


def write_wheel(path, files):
    with zipfile.ZipFile(path, "w") as wheel:
        for name, content in files.items():
            entry = zipfile.ZipInfo(name)
            entry.external_attr = (stat.S_IFREG | (0o755 if name == PROGRAM else 0o644)) << 16
            wheel.writestr(entry, content, zipfile.ZIP_DEFLATED)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("stage", type=pathlib.Path)
    parser.add_argument("arch", choices=["x86_64", "aarch64"])
    parser.add_argument("version")
    parser.add_argument("out", type=pathlib.Path)
    options = parser.parse_args()
    for name in ("bin/faultline", "LICENSE", "licenses"):
        if not (options.stage / name).exists():
            parser.error(f"{options.stage} has no {name}; `./dev release` makes that folder")

    options.out.mkdir(parents=True, exist_ok=True)
    for tag in (f"py3-none-manylinux_2_34_{options.arch}", "py3-none-any"):
        path = options.out / f"{PACKAGE}-{options.version}-{tag}.whl"
        write_wheel(path, contents(options.stage, options.version, tag))
        print(path)


if __name__ == "__main__":
    main()
