"""Differential tests of clocks, timers and the machine."""

import os
import select
import signal
import struct
import time

from linux import MOMENT, call, keep_interrupting, memory, see, signals, test, timespec


@test
def all_clocks_agree():
    for name, arguments in (
        ("clock_gettime", [time.CLOCK_REALTIME]),
        ("gettimeofday", []),
        ("time", []),
    ):
        reading = memory(16)
        call(name, *arguments, reading, exact=False)
        see(abs(struct.unpack_from("q", reading)[0] - time.time()) < 30)
    call("clock_gettime", 99, memory(16))
    call("clock_gettime", time.CLOCK_MONOTONIC, 1)


@test
def a_sleep_takes_its_time_but_no_processor_time():
    began, used = time.monotonic(), time.process_time()
    call("nanosleep", timespec(0.2))
    call("clock_nanosleep", time.CLOCK_MONOTONIC, 1, timespec(began + 0.4))
    see(time.monotonic() - began > 0.39, time.process_time() - used < 0.2)
    call("nanosleep", memory("2q", 0, -1))
    call("times", memory(32), exact=False)
    call("getrusage", 7, memory(144))


@test
def a_handler_ends_a_sleep_even_with_restart():
    keep_interrupting(restarts=True)
    rest = timespec(0)
    call("nanosleep", timespec(1000), rest)
    see(900 < struct.unpack_from("q", rest)[0] <= 1000)


@test
def alarm_and_interval_timer_are_one():
    call("setitimer", signal.ITIMER_REAL, memory("4q", 7, 0, 1000, 0))
    value = memory(32)
    call("getitimer", signal.ITIMER_REAL, value)
    see(
        struct.unpack_from("q", value),
        call("alarm", 0, exact=False) > 900,
        signal.getitimer(signal.ITIMER_REAL),
    )
    call("setitimer", 9, value)


@test
def a_posix_timer_sends_its_value():
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    timer, details = memory(4), memory(128)
    call("timer_create", time.CLOCK_MONOTONIC, memory("qii48x", 42, signal.SIGUSR1, 0), timer)
    (number,) = struct.unpack("i", timer)
    call("timer_settime", number, 0, timespec(0, MOMENT))
    call("rt_sigtimedwait", signals(signal.SIGUSR1), details, 0, 8)
    see(struct.unpack_from("8xi12xq", details))
    for name in "timer_getoverrun", "timer_gettime", "timer_delete", "timer_gettime":
        call(name, number, memory(32))


@test
def a_timerfd_lives_as_long_as_any_descriptor():
    first = call("timerfd_create", time.CLOCK_MONOTONIC, 0)
    timer, count = os.dup(first), memory(8)
    os.close(first)
    call("timerfd_settime", timer, 0, timespec(0, MOMENT))
    call("read", timer, count, 4)
    call("read", timer, count, 8)
    call("timerfd_gettime", timer, memory(32))

    watched = select.epoll()
    watched.register(timer, select.EPOLLIN)
    call("timerfd_settime", timer, 0, timespec(MOMENT, MOMENT))
    os.close(timer)
    see(count.raw, watched.poll(3 * MOMENT))


@test
def the_machine_describes_itself():
    processors = memory(1024)
    call("sched_getaffinity", 0, 1024, processors, exact=False)
    call("sched_setaffinity", 0, 1024, processors)
    call("sched_setaffinity", 0, 8, memory(8))
    call("getcpu", memory(4))
    call("sysinfo", memory(128))
    call("getrandom", memory(300), 300)
    call("sched_yield")
