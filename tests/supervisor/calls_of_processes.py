"""Differential tests of threads, processes, signals and locks."""

import ctypes
import fcntl
import mmap
import os
import select
import signal
import struct
import threading
import time
from signal import SIGUSR1

from linux import (
    HERE,
    LIBC,
    MOMENT,
    call,
    keep_interrupting,
    later,
    memory,
    raw,
    see,
    signals,
    test,
    timespec,
)


def pointer_to(mapping):
    return ctypes.byref(ctypes.c_int.from_buffer(mapping))


@test
def any_thread_can_end_or_replace_its_process():
    words = (ctypes.c_char_p * 4)(b"sh", b"-c", b"exit 5", None)
    for name, *arguments in (
        ("execve", b"/bin/sh", words),
        ("execveat", HERE, b"/bin/sh", words),
        ("exit_group", 6),
    ):
        child = later(threading.Thread(target=raw, args=(name, *arguments)).start, signal.pause)
        status = memory(4)
        call("wait4", child, status, exact=False)
        see(name, status.raw)
    call("wait4", -1)


@test
def a_process_outlives_its_first_thread():
    word = memory("i", 1)
    joins = threading.Thread(target=lambda: (raw("futex", word, 0, 1), os._exit(7 + word.raw[0])))
    child = later(lambda: raw("set_tid_address", word), joins.start, lambda: raw("exit", 7))
    see("set_tid_address", "exit", os.waitpid(child, 0)[1])


@test
def a_child_stops_and_continues():
    child = later(threading.Thread(target=signal.pause).start, lambda: later(signal.pause), os.wait)
    time.sleep(4 * MOMENT)
    for number, change in (
        (signal.SIGSTOP, os.WSTOPPED),
        (signal.SIGCONT, os.WCONTINUED),
        (signal.SIGKILL, os.WEXITED),
    ):
        details = memory(128)
        call("kill", child, number)
        call("waitid", os.P_PID, child, details, change)
        see(struct.unpack_from("8xi12xi", details))


@test
def each_way_to_send_a_signal_wakes_its_receiver():
    queued = memory("3i116x", SIGUSR1, 0, -1)
    for name in "tkill", "tgkill", "rt_sigqueueinfo", "rt_tgsigqueueinfo", "pidfd_send_signal":
        child = later(signal.pause)
        time.sleep(2 * MOMENT)
        target = [raw("pidfd_open", child)] if "pidfd" in name else [child] * (1 + ("tg" in name))
        call(name, *target, SIGUSR1, queued)
        see(os.waitpid(child, 0)[1])


@test
def a_wait_takes_the_signals_that_its_own_mask_allows():
    keep_interrupting(restarts=True)
    call("pause")
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
    none, watched = signals(), select.epoll()
    call("rt_sigsuspend", none, 8)
    call("ppoll", 0, 0, 0, none, 8)
    call("pselect6", 0, 0, 0, 0, 0, memory("2Q", ctypes.addressof(none), 8))
    call("epoll_pwait", watched, memory(16), 1, -1, none, 8)
    call("epoll_pwait2", watched, memory(16), 1, timespec(MOMENT))
    call("rt_sigtimedwait", signals(SIGUSR1), 0, timespec(MOMENT), 8)


@test
def a_signalfd_ends_each_kind_of_wait():
    signal.pthread_sigmask(signal.SIG_BLOCK, [SIGUSR1])
    file = call("signalfd4", call("signalfd", -1, signals(), 8), signals(SIGUSR1), 8)
    watched = select.epoll()
    watched.register(file, select.EPOLLIN)
    for wait in (
        ("epoll_wait", watched, memory(16), 1, -1),
        ("poll", memory("ihh", file, select.POLLIN, 0), 1, -1),
        ("select", file + 1, memory("Q", 1 << file)),
        ("sched_yield",),
    ):
        later(lambda: os.kill(os.getppid(), SIGUSR1))
        call(*wait)
        call("read", file, memory(128), 128)


@test
def a_futex_is_the_same_at_another_address():
    file = raw("memfd_create", b"word")
    os.ftruncate(file, 4)
    first, second = mmap.mmap(file, 4), mmap.mmap(file, 4)
    later(
        lambda: any(
            raw("futex", pointer_to(second), 1, 1) or time.sleep(MOMENT) for _ in range(1000)
        )
    )
    call("futex", pointer_to(first), 0, 0)
    call("futex", pointer_to(first), 0, 1)

    # Private memory of two processes is two futexes.
    word = memory(4)
    later(lambda: raw("futex", word, 1, 1))
    call("futex", word, 0, 0, timespec(3 * MOMENT))


@test
def a_waiter_moves_to_another_futex():
    first, second = memory(4), memory(4)
    waiter = threading.Thread(target=raw, args=("futex", first, 0, 0))
    waiter.start()
    while raw("futex", first, 4, 0, 1, second, 0) == 0:
        time.sleep(MOMENT)
    call("futex", first, 1, 1)
    call("futex", first, 5, 1, 1, second, 9 << 12)
    waiter.join()
    see(second.raw)


def held_by_dying_child(take):
    reading, writing = os.pipe()
    later(lambda: (take(), os.write(writing, b".")), lambda: None)
    os.read(reading, 1)


@test
def locks_pass_on_when_their_owner_dies():
    held_by_dying_child(lambda: fcntl.flock(os.open("a", os.O_CREAT), fcntl.LOCK_EX))
    call("flock", os.open("./a", os.O_RDONLY), fcntl.LOCK_EX)
    held_by_dying_child(lambda: fcntl.lockf(os.open("a", os.O_RDWR), fcntl.LOCK_EX))
    call("fcntl", os.open("a", os.O_RDWR), fcntl.F_SETLKW, memory("h30x", fcntl.F_WRLCK))

    mutex, attributes = pointer_to(mmap.mmap(-1, 64)), memory(8)
    LIBC.pthread_mutexattr_setpshared(attributes, 1)
    LIBC.pthread_mutexattr_setrobust(attributes, 1)
    LIBC.pthread_mutex_init(mutex, attributes)
    held_by_dying_child(lambda: LIBC.pthread_mutex_lock(mutex))
    see(LIBC.pthread_mutex_lock(mutex))


@test
def semaphores_and_queues_of_system_v_wait():
    semaphore, queue = raw("semget", 0, 1, 0o600), raw("msgget", 0, 0o600)
    call("semtimedop", semaphore, memory("3h", 0, -1, 0), 1, timespec(MOMENT))
    later(
        lambda: raw("semop", semaphore, memory("3h", 0, 1, 0), 1),
        lambda: raw("msgsnd", queue, memory("q3x", 2), 3),
    )
    call("semop", semaphore, memory("3h", 0, -1, 0), 1)
    call("msgsnd", queue, memory("q1x", 1), 1)
    call("msgrcv", queue, memory(16), 8, 2)
    call("semctl", semaphore, 0, 0)
    call("msgctl", queue, 0)


@test
def a_posix_queue_waits():
    name = f"faultline-{os.getpid()}".encode()
    queue = call("mq_open", name, os.O_CREAT | os.O_RDWR, 0o600, memory("4q32x", 0, 1, 8, 0))
    call("mq_unlink", name)
    later(lambda: raw("mq_timedsend", queue, b"abc", 3))
    call("mq_timedreceive", queue, memory(8), 8, 0, timespec(time.time() + 50))
    for _ in range(2):
        call("mq_timedsend", queue, b"a", 1, 0, timespec(time.time() + MOMENT))
