"""Keeps what the program of a commit stores, as a fixture of test_stored_data.py.

usage: python3 -m compatibility.write_fixtures COMMIT [PROGRAM]      (in tests/)

Run it once for a commit that changes a format, after adding the commit to `LEVELS` in earlier.py.
Without PROGRAM it builds the commit. Never write a fixture again: it stands for users' data."""

import json
import os
import pathlib
import shutil
import sys
import tarfile
import tempfile

from compatibility.earlier import LEVELS, program_of
from compatibility.servers import in_own_network
from support.program import ROOT, faultline

FIXTURES = ROOT / "tests/testdata/stored"
# It stands for the folder in which the files were written.
FOLDER_MARK = b"{{folder}}"
# The reserve only takes up room, and no program reads the others.
LEFT_OUT = ("reserve", "*.reserve", "broker.log", "server.log", "trace.txt", "index.html")


def write_server(kind, level, program, folder):
    written = in_own_network("write", kind, level, program, folder)
    # The program's own reading of a copy shows that the content is on the disk.
    shutil.copytree(folder, folder.with_name("kept"))
    read = in_own_network("read", kind, level, program, folder)
    assert read == written, [
        (value, read.get(key)) for key, value in written.items() if value != read.get(key)
    ]
    shutil.rmtree(folder)
    folder.with_name("kept").rename(folder)
    return written


def by_name(program, folder, *words, status):
    """A report has the command as it was typed, which must not be a path of this machine."""
    path = {"PATH": f"{pathlib.Path(program).parent}:{os.environ['PATH']}"}
    return faultline(*words, program=["faultline"], variables=path, cwd=folder, status=status)


def write_results(program, folder):
    def call(line, status=0):
        return by_name(program, folder, *line.split(), status=status)

    call("run unclean-election --shrink --out report")
    call("run leader-crash --set duration=2s --history valid.jsonl", status=None)
    call("hunt --focus leaders --runs 4 --out hunt")
    call("hunt --bug kip-101 --first --out hunt", status=1)
    return read_results(program, folder)


def read_results(program, folder):
    """Returns what the program reads from the reports, the histories and the hunt's folder."""

    def call(*words):
        return by_name(program, folder, *words, status=None)

    content = {}
    for file in sorted(folder.rglob("report.html")):
        name = str(file.relative_to(folder))
        content[name] = call("report", name, "--format", "json").json
    for file in sorted(folder.rglob("*.jsonl")):
        name = str(file.relative_to(folder))
        checked = call("check", name, "--json")
        content[name] = {"status": checked.returncode, "result": checked.json}
    merged = call("hunt", "merge", "hunt", "--out", "merged", "--json").json
    content["hunt"] = merged | {"corpus files": len(list(folder.glob("merged/corpus/*")))}
    shutil.rmtree(folder / "merged")
    return content


def pack(program, folder, content, archive):
    (folder / "expected.json").write_text(json.dumps(content, indent=1))
    with tarfile.open(archive, "w:xz") as tar:
        for file in sorted(folder.rglob("*")):
            if any(map(file.match, LEFT_OUT)):
                continue
            if file.is_file():
                data = file.read_bytes()
                if file.suffix in (".json", ".properties"):
                    data = data.replace(os.fsencode(folder), FOLDER_MARK)
                    file.write_bytes(data)
                for path in (folder.parent, ROOT, program):
                    assert os.fsencode(path) not in data, f"{file} has a path of this machine"
            tar.add(file, file.relative_to(folder), recursive=False, filter=without_owner)


def without_owner(entry):
    return entry.replace(uid=0, gid=0, uname="", gname="", deep=False)


def unpack(archive, folder):
    """Returns the content that the program of the fixture has read."""
    with tarfile.open(archive) as tar:
        tar.extractall(folder, filter="tar")
    for file in (*folder.rglob("*.json"), *folder.rglob("*.properties")):
        file.write_bytes(file.read_bytes().replace(FOLDER_MARK, os.fsencode(folder)))
    return json.loads((folder / "expected.json").read_text())


def main(commit, program=None):
    level, program = LEVELS[commit], program or program_of(commit)
    # Only brokers' data are promised from before the release.
    kinds = ["broker", "cluster"] + (["zookeeper", "results"] if level >= 4 else [])
    FIXTURES.mkdir(exist_ok=True)
    for kind in kinds:
        archive = FIXTURES / f"{kind}-{commit}.tar.xz"
        if archive.exists():
            continue
        with tempfile.TemporaryDirectory() as temporary:
            folder = pathlib.Path(temporary, kind)
            folder.mkdir()
            if kind == "results":
                content = write_results(program, folder)
            else:
                content = write_server(kind, level, program, folder)
            pack(program, folder, content, pathlib.Path(temporary, archive.name))
            shutil.move(pathlib.Path(temporary, archive.name), archive)
        print(f"{archive.relative_to(ROOT)}: {archive.stat().st_size} bytes")


if __name__ == "__main__":
    main(*sys.argv[1:])
