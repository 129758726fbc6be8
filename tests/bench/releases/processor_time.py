"""Measures the processor time of a process and of all that it starts.

wait4() and /usr/bin/time miss the programs of a run, because they end with their PID namespace and
nobody waits for them. So this reads /proc, and misses only the last moment of each process.
"""

import os
import pathlib


class ProcessorTime:
    def __init__(self, root):
        self.root = root
        self.ticks = {}  # By process id and start time.

    def minutes(self):
        """Call it several times a second."""
        children = {}
        for path in pathlib.Path("/proc").glob("[0-9]*/stat"):
            try:
                fields = path.read_text().rpartition(")")[2].split()
            except OSError:
                continue
            children.setdefault(int(fields[1]), []).append((int(path.parent.name), fields))
        left = [one for ones in children.values() for one in ones if one[0] == self.root]
        while left:
            process, fields = left.pop()
            self.ticks[process, fields[19]] = int(fields[11]) + int(fields[12])
            left += children.get(process, [])
        return sum(self.ticks.values()) / os.sysconf("SC_CLK_TCK") / 60
