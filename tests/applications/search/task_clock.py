"""Measures the processor time of commands that supervise other programs."""

import ctypes
import os
import platform
import struct
import sys


class TaskClock:
    """Counts the processor time of this process and of all its later descendants. The resource
    usage of a child would miss the supervised programs, because their container reaps them."""

    def __init__(self):
        software, task_clock, inherit, exclude_kernel, close_on_exec = 1, 1, 1 << 1, 1 << 5, 8
        event = struct.pack("IIQQQQQ", software, 128, task_clock, 0, 0, 0, inherit | exclude_kernel)
        perf_event_open = {"x86_64": 298, "aarch64": 241}[platform.machine()]
        self.file = ctypes.CDLL(None).syscall(
            perf_event_open, event.ljust(128, b"\0"), 0, -1, -1, close_on_exec
        )
        if self.file < 0:
            sys.exit("perf_event_open is refused: run this as root")

    def seconds(self):
        return struct.unpack("Q", os.read(self.file, 8))[0] / 1e9
