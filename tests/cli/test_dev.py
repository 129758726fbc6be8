"""Tests what ./dev does on systems other than this machine's, and for other users."""

import shutil

import pytest

from support.program import ROOT, faultline

BASH = shutil.which("bash")


@pytest.fixture
def on_system(folder):
    def run(system, command, status=0, **programs):
        """Runs the command with a PATH that has only the basic tools, and these scripts."""
        for tool in ("cat", "dirname", "grep", "head", "sed", "sort"):
            if not (folder / tool).exists():
                (folder / tool).symlink_to(shutil.which(tool))
        for name, script in programs.items():
            (folder / name).write_text(f"#!/bin/sh\n{script}\n")
            (folder / name).chmod(0o755)

        # The clone has no build folder, whatever this one has.
        if not (folder / "clone").exists():
            (folder / "clone").mkdir()
            for name in ("cmake", "tools"):
                (folder / "clone" / name).symlink_to(ROOT / name)
        script = f"""set -euo pipefail; say() {{ echo "$*" >&2; }}; die() {{ say "$@"; exit 2; }}
            . "$ROOT/tools/packages.sh"; SYSTEM={system}; PRESET=release; {command}"""
        variables = {"PATH": folder, "ROOT": folder / "clone"}
        return faultline(script, program=[BASH, "-c"], env=variables, status=status).text

    return run


def versions(**numbers):
    return {name: f"echo version {number}" for name, number in numbers.items()}


@pytest.mark.parametrize(
    "system, expected, unexpected",
    [
        ("debian-12", {"libboost1.81-dev", "catch2", "chromium"}, "libcatch2-dev"),
        ("debian-13", {"libboost-context-dev", "libcatch2-dev", "chromium"}, "catch2"),
        ("ubuntu-24.04", {"libboost-context-dev", "catch2", "chromium-browser"}, "chromium"),
    ],
)
def test_each_known_system_gets_its_own_package_names(on_system, system, expected, unexpected):
    command = 'local_names "${BUILD_PACKAGES[@]}" "${TEST_PACKAGES[@]}" "${CI_PACKAGES[@]}"'
    names = set(on_system(system, command).split())
    assert expected <= names and unexpected not in names


def test_the_two_commands_of_the_readme_install_no_server_and_no_browser(on_system):
    command = 'local_names "${BUILD_PACKAGES[@]}" "${APP_PACKAGES[@]}" "${TEST_PACKAGES[@]}"'
    names = on_system("debian-13", command).split()
    servers = ("postgresql", "prometheus", "chromium", "zookeeper")
    assert [name for name in names if name.endswith("-server") or name in servers] == []


def test_another_system_gets_a_list_with_minimum_versions_and_a_way_on(on_system):
    tools = versions(**{"cmake": "3.22.1", "ninja": "1.11.1", "c++": "11.4.0"})
    said = on_system("fedora-41", "choose_toolchain", status=2, **tools)
    for words in ("CMake 4.4 or newer", "g++ 16 or newer", "pkg-config", "micromamba"):
        assert words in said
    assert "Ninja" not in said


def test_the_tools_of_another_system_are_used_if_they_are_new_enough(on_system):
    tools = {"cmake": "4.4.1", "ninja": "1.12.0", "clang++": "22.1.2", "pkg-config": "2.3.0"}
    command = "choose_toolchain; need kcat; echo $TOOLCHAIN"
    assert on_system("arch-", command, **versions(**tools)) == "system\n"


def test_without_root_the_environment_is_made_if_conda_is_there(on_system):
    command = "locked() { :; }; can_install() { false; }; choose_toolchain"
    said = on_system(
        "debian-13", command, status=2, micromamba='echo "$@"; exit 1', rm="", cmp="false"
    )
    assert "env create" in said and "micromamba could not make the environment" in said


def test_the_cxx_library_is_that_of_gcc_16_or_comes_from_conda_forge(on_system):
    command = 'locked() { :; }; need_gcc_libraries; echo "$FAULTLINE_GCC_DIR"'
    assert "GCC 16 or newer" in on_system("debian-12", command, 2, **versions(**{"g++": "12.2.0"}))

    said = on_system("debian-12", command, micromamba='echo "$@"', rm="", touch="")
    assert "libstdcxx-devel_linux" in said and "clone/build/tools/gcc-libraries-" in said
    newer = {"g++": "if [ $1 = --version ]; then echo 16.2.0; else echo /gcc/16/libgcc.a; fi"}
    assert on_system("debian-12", command, **newer) == "/gcc/16\n"


def test_a_mac_gets_the_help_and_an_alternative(folder):
    (folder / "uname").write_text("#!/bin/sh\necho Darwin\n")
    (folder / "uname").chmod(0o755)
    (folder / "cat").symlink_to(shutil.which("cat"))
    options = {"program": [BASH, ROOT / "dev"], "env": {"PATH": folder}}
    assert "usage: ./dev" in faultline("--help", **options).stdout
    assert "docker run" in faultline("demo", status=2, **options).stderr


def test_a_tool_that_is_too_old_comes_from_conda_forge(on_system):
    command = 'locked() { :; }; need_node; echo "first: ${PATH%%:*}"'
    assert "Node.js 26 or newer" in on_system("debian-12", command, 2, **versions(node="20.1.0"))

    tools = {"micromamba": 'echo "$@"', "rm": "", "touch": ""}
    said = on_system("debian-12", command, **tools)
    assert "conda-forge nodejs>=26" in said and "clone/build/tools/Node.js-26/bin\n" in said
    assert "conda-forge" not in on_system("debian-12", command, **versions(node="26.0.1"))
