"""Presents the outcomes of generated mutants: as tables, as JSON, and beside the source."""

import collections
import html
import json
import shutil
from dataclasses import dataclass

from components import PATHS, component_of
from overlay import ROOT, write_file

UNUSED = ("not reached", "never different")
OUTCOMES = ("killed", "not noticed", "too rare", *UNUSED, "not tried")
EITHER = "hunt or tests"
ADVICE = """\
not noticed: a run decided otherwise, and no rule saw it. Add a rule, unless it is harmless.
too rare, not reached, never different: no run needed the line. Add a workload or a test."""
STYLE = """<!doctype html><meta charset="utf-8"><style>
body { font: 14px system-ui; margin: 2em; } table { border-collapse: collapse; }
td { padding: 0 .6em; vertical-align: top; } pre, .code { font: 13px monospace; white-space: pre; }
.killed { background: #d8f3dc; } .noticed { background: #ffd0d0; }
.rare, .reached, .different { background: #fff3c4; }</style>"""


def is_killed(result):
    return result["outcome"] == "killed" or "failed_test" in result


def describe(result):
    text = result["outcome"]
    if "by" in result:
        text += f" by {result['by']} in run {result['runs']}"
    elif result.get("runs"):
        text += f" in {result['runs']} run" + "s" * (result["runs"] != 1)
    if "failed_test" in result:
        text += f'; killed by the test "{result["failed_test"]}"'
    elif "test" in result:
        text += f'; differs in the test "{result["test"]}"'
    return text + (f"; harmless: {result['harmless']}" if "harmless" in result else "")


def table_text(table):
    columns = list(table["all"])
    lines = [f"{'':<13}" + "".join(f"  {column:>6}" for column in columns)]
    for name, row in table.items():
        lines.append(
            f"{name:<13}" + "".join(f"  {row[one]:>{max(6, len(one))}}" for one in columns)
        )
    return "\n".join(lines)


@dataclass
class Report:
    runs: dict  # the number of runs without a mutant, by system
    results: dict  # by mutant
    sample: list
    shown: list  # The others belong to the held-out sample. They are only counted.
    has_tests: bool

    def table(self, mutants, columns, columns_of):
        table = {name: dict.fromkeys(columns, 0) for name in (*PATHS, "all")}
        for mutant in mutants:
            for column in set(columns_of(mutant, self.results[mutant])) & set(columns):
                table[component_of(mutant.path)][column] += 1
                table["all"][column] += 1
        return table

    def sites(self):
        def columns_of(mutant, result):
            is_unused = result["outcome"] in UNUSED
            yield result["outcome"] if is_unused else "different"
            if mutant.operator == "guard":
                yield "guards"
                yield from ["never fire"] * is_unused
                yield from ["nor in a test"] * (is_unused and "test" not in result)

        columns = [*UNUSED, "different", "guards", "never fire"] + [
            "nor in a test"
        ] * self.has_tests
        return self.table(self.results, columns, columns_of)

    def score(self):
        def columns_of(_, result):
            yield result["outcome"]
            yield from [EITHER] * is_killed(result)

        return self.table(self.sample, [*OUTCOMES, *[EITHER] * self.has_tests], columns_of)

    def joint_score(self):
        results = [self.results[one] for one in self.sample]
        harmful = [result for result in results if "harmless" not in result]
        return (
            f"{sum(map(is_killed, results))} of {len(results)} killed by the hunt or the unit "
            f"tests, and {sum(map(is_killed, harmful))} of the {len(harmful)} that are not in "
            "harmless.toml."
        )

    def text(self):
        runs = " and ".join(f"{count} runs of {system}" for system, count in self.runs.items())
        parts = [
            f"{len(self.results)} mutants, after {runs} without a mutant:",
            table_text(self.sites()),
            "different: the mutant would have changed a run. The first three columns are all "
            "mutants,\nand the others count the guards among them.",
        ]
        if not self.sample:
            return "\n\n".join(parts)

        score = self.score()
        harmless = sum("harmless" in self.results[one] for one in self.sample)
        crashes = sum(self.results[one].get("by") == "crash" for one in self.sample)
        survivors = [
            f"{one}\n{'':10}{describe(self.results[one])}"
            for outcome in OUTCOMES[1:-1]
            for one in self.sample
            if self.results[one]["outcome"] == outcome and not is_killed(self.results[one])
        ]
        parts += [
            f"{score['all']['killed']} of {len(self.sample)} in the sample killed by the hunt, "
            f"{crashes} of them by a crash or an assertion. Of the others, {harmless} are in "
            "harmless.toml.",
            *([self.joint_score()] if self.has_tests else []),
            table_text(score),
            *([ADVICE, "\n".join(survivors)] if survivors else []),
        ]
        if len(self.sample) == 1 and (command := self.results[self.sample[0]].get("replay")):
            parts.append(f"To replay it:\n{command}")
        if score["all"]["not tried"]:
            parts.append("The budget has ended. The same command goes on.")
        return "\n\n".join(parts)

    def json(self):
        mutants = {
            one.name: {key: getattr(one, key) for key in ("path", "line", "operator", "code")}
            | self.results[one]
            for one in self.shown
        }
        tables = {"runs": self.runs, "sites": self.sites(), "score": self.score()}
        return json.dumps(
            tables | {"sample": [one.name for one in self.sample], "mutants": mutants}, indent=1
        )

    def source_page(self, path, mutants):
        notes = collections.defaultdict(str)
        for mutant in mutants:
            result = self.results[mutant]
            notes[mutant.line] += (
                f'<div class="{result["outcome"].split()[-1]}" title="{mutant.name}">'
                f"{mutant.operator}: {html.escape(describe(result))}</div>"
            )
        rows = [
            f'<tr id="{number}"><td>{number}<td class="code">{html.escape(line)}<td>{notes[number]}'
            for number, line in enumerate((ROOT / path).read_text().splitlines(), 1)
        ]
        return f"{STYLE}<title>{path}</title><h1>{path}</h1><pre>{ADVICE}</pre><table>" + "\n".join(
            rows
        )

    def write_pages(self, folder):
        """Returns the index."""
        shutil.rmtree(folder, ignore_errors=True)
        by_path, rows = collections.defaultdict(list), []
        for mutant in self.shown:
            if self.results[mutant]["outcome"] != "not tried":
                by_path[mutant.path].append(mutant)
        for path, mutants in by_path.items():
            write_file(folder / f"{path}.html", self.source_page(path, mutants).encode())
            counts = collections.Counter(self.results[one]["outcome"] for one in mutants)
            cells = "".join(f"<td>{counts[outcome] or ''}" for outcome in OUTCOMES[:-1])
            rows.append(f'<tr><td><a href="{path}.html">{path}</a>{cells}')

        head = "".join(f"<td><b>{name}</b>" for name in ("file", *OUTCOMES[:-1]))
        index = (
            f"{STYLE}<title>Mutants</title><h1>Mutants</h1>"
            f"<pre>{html.escape(self.text())}</pre><table><tr>{head}"
        )
        write_file(folder / "index.html", (index + "\n".join(rows)).encode())
        return folder / "index.html"
