"""Builds each case of a scene, runs its rows, and checks that each has done its job."""

import functools
import re
import tempfile
from dataclasses import astuple
from pathlib import Path

from bench.breadth import meter, peers
from bench.breadth.growth import Line
from bench.breadth.rows import PROGRAM, Row
from bench.breadth.stage import Stage, last_words
from bench.versus.clusters import Failed

# Where the other programs are in the build folder.
LIBRARY_USERS = {
    "primary_backup": "examples/primary_backup/primary_backup",
    "faultline_property_bench": "tests/bench/faultline_property_bench",
}
# A row that is cheaper runs several times, and the least of each quantity counts.
CHEAP_SECONDS, REPEATS = 0.1, 3


def check_output(stage, output, shows, times=""):
    pattern = shows.format_map(stage)
    count = len(re.findall(pattern, output, re.MULTILINE))
    if count != stage[times] if times else count == 0:
        expected = stage[times] if times else "any"
        raise Failed(f"{count} matches of '{pattern}', expected {expected}: {last_words(output)}")


def least_of(costs):
    return meter.Cost(*map(min, zip(*map(astuple, costs), strict=True)))


class Runner:
    def __init__(self, shared, build, seed, limit_seconds, peer_tools):
        self.shared, self.build, self.seed = shared, build, seed
        self.limit_seconds, self.peer_tools = limit_seconds, peer_tools
        self.notes, self.start_ups = [], {}

    def start_up(self, row):
        """Returns the cost of the row's program when it has nothing to do."""
        if row.program not in self.start_ups:
            words = [self.program_of(row), "--version"]
            self.start_ups[row.program] = least_of(
                meter.measure(words, self.shared.folder, self.limit_seconds, None)[0]
                for _ in range(REPEATS)
            )
        return self.start_ups[row.program]

    def program_of(self, row):
        if row.program == PROGRAM:
            return self.shared.program
        if not (path := self.build / LIBRARY_USERS[row.program]).exists():
            raise Failed(f"{path} is not built; --build names the build folder")
        return path

    def run_once(self, stage, row, is_timed):
        clocks = meter.clocks_when_idle if is_timed else meter.server_clocks
        before = clocks(stage.server_pids())
        cost, output = meter.measure(
            [self.program_of(row), *row.command, *stage.words(row.words)],
            stage.folder,
            self.limit_seconds,
            row.status,
            row.stdin,
            row.when and (row.when[0], functools.partial(row.when[1], stage)),
            row.supervises,
        )
        check_output(stage, output, row.shows, row.times)
        if row.writes and not any(stage.folder.glob(row.writes)):
            raise Failed(f"it has not written {row.writes}")
        cost.server_seconds = meter.seconds_between(before, clocks(stage.server_pids()))
        return cost

    def time_row(self, stage, row):
        costs = [self.run_once(stage, row, is_timed=True)]
        if not row.changes and costs[0].seconds + costs[0].server_seconds < CHEAP_SECONDS:
            costs += [self.run_once(stage, row, is_timed=True) for _ in range(REPEATS - 1)]
        return least_of(costs)

    def time_peers(self, stage, row, is_usual):
        seconds = {}
        for peer in row.peers:
            if peer.tool not in self.peer_tools or peer.tool in peers.ONLY_USUAL and not is_usual:
                continue
            words = [*self.peer_tools[peer.tool], *stage.words(peer.words)]
            try:
                cost, output = meter.measure(words, stage.folder, self.limit_seconds, 0, row.stdin)
                check_output(stage, output, peer.shows)
                seconds[peer.tool] = cost.seconds
            except Failed as failure:
                self.notes.append(f"{peer.tool} has failed beside {row.name}: {failure}")
        return seconds

    def clean_up(self, stage):
        try:
            stage.cleanup.close()
        except (Failed, OSError) as failure:
            self.notes.append(f"later rows may have met what a scene has left: {failure}")

    def play(self, scene, sizes, chosen, is_usual):
        """Returns the cost or the error of each chosen row, and the seconds of its peers."""
        outcomes, peer_seconds = {}, {}
        with tempfile.TemporaryDirectory(dir=self.shared.folder) as folder:
            stage = Stage(sizes, self.seed, Path(folder), self.shared)
            try:
                for step in (scene.set_up, *scene.steps_for(chosen)):
                    if not isinstance(step, Row):
                        step(stage)
                    elif step not in chosen:
                        self.run_once(stage, step, is_timed=False)
                    else:
                        try:
                            outcomes[step] = self.time_row(stage, step)
                            peer_seconds[step] = self.time_peers(stage, step, is_usual)
                        except Failed as failure:
                            outcomes[step] = failure
            except (Failed, OSError) as failure:
                outcomes = dict.fromkeys(chosen, Failed(f"its set-up: {failure}")) | outcomes
            finally:
                self.clean_up(stage)
        return outcomes, peer_seconds

    def lines_of(self, scene, chosen, scale, grows=True):
        cases = scene.cases(scale)
        sizes = cases.pop(None)
        usual, usual_peers = self.play(scene, sizes, chosen, is_usual=True)
        # What has failed with the usual sizes would only fail again, and take longer.
        working = [row for row in chosen if grows and cases and isinstance(usual[row], meter.Cost)]

        def line(row, size, grown, grown_peers):
            beside = {
                tool: (seconds, grown_peers.get(tool))
                for tool, seconds in usual_peers.get(row, {}).items()
            }
            start_up = self.start_up(row) if size else None
            return Line(row, size, sizes.get(size), usual[row], grown, start_up, beside)

        lines = [line(row, None, None, {}) for row in chosen if row not in working]
        for size, larger in cases.items() if working else ():
            grown, grown_peers = self.play(scene, larger, working, is_usual=False)
            lines += [line(row, size, grown[row], grown_peers.get(row, {})) for row in working]
        return lines
