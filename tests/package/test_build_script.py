"""Tests what packaging/build.sh refuses before it makes a package."""

import pathlib

import pytest

from support.program import ROOT, faultline

pytestmark = [pytest.mark.ci, pytest.mark.needs("cc", "dpkg-query")]


def test_a_program_that_needs_a_newer_cxx_library_is_refused(folder):
    pathlib.Path("library.c").write_text("int newer(void) { return 0; }")
    pathlib.Path("versions").write_text("GLIBCXX_3.4.99 { newer; };")
    pathlib.Path("main.c").write_text("int newer(void); int main(void) { return newer(); }")
    library = "-shared", "-fPIC", "-Wl,--version-script=versions", "library.c"
    faultline(*library, "-o", "libnewer.so", program=["cc"])
    faultline("main.c", "./libnewer.so", "-o", "program", program=["cc"])

    result = faultline("program", "out", program=[ROOT / "packaging/build.sh"], status=1)
    assert "needs GLIBCXX_3.4.99" in result.stderr
    assert not pathlib.Path("out").exists()
