"""Tests the manual's generated reference and its site, which `./dev docs` makes."""

import json
import pathlib
import shutil
import sys

import pytest

from support.program import FAULTLINE, ROOT, faultline

sys.path.insert(0, str(ROOT / "tools"))
from manual import reference, scenario_pages, website
from manual.meanings import StaleError


@pytest.mark.needs("app")
def test_the_generated_reference_is_what_the_program_has_and_a_changed_page_is_noticed():
    pages = reference.generate(ROOT, pathlib.Path(FAULTLINE))
    reference.check(ROOT, pages)

    with pytest.raises(StaleError, match=r"\+\| `new_fault` \|"):
        reference.check(ROOT, pages | {"faults.md": pages["faults.md"] + "| `new_fault` |\n"})


@pytest.mark.needs("app")
def test_a_key_without_a_meaning_and_a_meaning_without_a_key_are_named():
    systems = json.loads(faultline("reference", "tables").stdout)["systems"]
    renamed = next(key for key in systems[0]["keys"] if key["path"] == "producer[].linger")
    renamed["path"] = "producer[].loiter"

    with pytest.raises(StaleError, match=r"(?s)lacks loiter.*\[producer\[\]\] has linger"):
        scenario_pages.scenario_keys_page(systems)


@pytest.mark.ci
def test_the_site_has_every_page_and_a_search_index(tmp_path):
    site = website.build(ROOT, tmp_path).parent

    for page in (ROOT / "docs").rglob("*.md"):
        place = page.relative_to(ROOT / "docs")
        name = "index.html" if page.name == "README.md" else f"{page.stem}.html"
        assert (site / place.parent / name).exists(), place
    assert "min.insync.replicas" in (site / "search.json").read_text()


@pytest.mark.ci
@pytest.mark.parametrize("link", ["gone.md", "README.md#gone"])
def test_a_broken_link_fails_the_site(tmp_path, link):
    (tmp_path / "docs").mkdir()
    (tmp_path / "docs/README.md").write_text(f"# Manual\n\nSee [this]({link}).\n")
    for name in website.TOP_PAGES:
        (tmp_path / name).write_text("# Page\n")

    with pytest.raises(StaleError, match="gone"):
        website.build(tmp_path, tmp_path / "site")
    shutil.copy(tmp_path / "CHANGELOG.md", tmp_path / "docs/README.md")
    assert website.build(tmp_path, tmp_path / "site").exists()
