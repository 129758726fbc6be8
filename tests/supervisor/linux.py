"""Shared code of the differential tests. A test only records what it sees: Linux itself says what
is right."""

import ctypes
import errno
import os
import signal
import socket
import struct
import time

LIBC = ctypes.CDLL(None, use_errno=True)
LIBC.syscall.restype = ctypes.c_long
SECCOMP = ctypes.CDLL("libseccomp.so.2")
HERE = -100  # AT_FDCWD
REMOVE_DIRECTORY = 0x200  # AT_REMOVEDIR
MOMENT = 0.05  # seconds
TESTS = {}
SEEN = []


def test(function):
    TESTS[function.__name__] = function


def see(*values):
    SEEN.extend(map(repr, values))


# arm64 lacks these calls. The tests make the newer ones there, as its C library does.
NEWER_FORMS = {
    "creat": lambda path, mode: ("open", path, os.O_CREAT | os.O_WRONLY | os.O_TRUNC, mode),
    "epoll_wait": lambda *rest: ("epoll_pwait", *rest),
    "link": lambda old, new: ("linkat", HERE, old, HERE, new),
    "mkdir": lambda *rest: ("mkdirat", HERE, *rest),
    "mknod": lambda *rest: ("mknodat", HERE, *rest),
    "open": lambda *rest: ("openat", HERE, *rest),
    "pause": lambda: ("ppoll",),
    "poll": lambda files, count, ms: ("ppoll", files, count, 0 if ms < 0 else timespec(ms / 1000)),
    "rename": lambda old, new: ("renameat", HERE, old, HERE, new),
    "rmdir": lambda path: ("unlinkat", HERE, path, REMOVE_DIRECTORY),
    "select": lambda count, readable: ("pselect6", count, readable),
    "signalfd": lambda *rest: ("signalfd4", *rest),
    "symlink": lambda target, path: ("symlinkat", target, HERE, path),
    "unlink": lambda path: ("unlinkat", HERE, path),
}


def raw(name, *arguments):
    """Makes that very system call, if this processor has it. Returns its result, or the name of its
    error."""
    number = SECCOMP.seccomp_syscall_resolve_name(name.encode())
    if number < 0 and name in ("alarm", "time"):
        return getattr(LIBC, name)(*arguments)
    if number < 0:
        return raw(*NEWER_FORMS[name](*arguments))

    words = [each.fileno() if hasattr(each, "fileno") else each for each in arguments]
    words = [ctypes.c_long(each) if isinstance(each, int) else each for each in words]
    result = LIBC.syscall(ctypes.c_long(number), *words, *[ctypes.c_long()] * (6 - len(words)))
    return errno.errorcode[ctypes.get_errno()] if result == -1 else result


def call(name, *arguments, exact=True):
    """Also records the result. Without `exact` it records only whether the call has failed."""
    result = raw(name, *arguments)
    SEEN.append(f"{name}={result if exact or isinstance(result, str) else 'ok'}")
    return result


def memory(layout, *values):
    """Takes a number of zero bytes, or the arguments of struct.pack()."""
    content = bytes(layout) if isinstance(layout, int) else struct.pack(layout, *values)
    return ctypes.create_string_buffer(content, len(content))


def timespec(*seconds):
    return memory(
        f"{2 * len(seconds)}q",
        *(part for each in seconds for part in divmod(int(each * 1e9), 10**9)),
    )


def signals(*numbers):
    return memory("Q", sum(1 << number - 1 for number in numbers))


def vector(*buffers):
    made = memory(
        f"{2 * len(buffers)}Q",
        *(part for each in buffers for part in (ctypes.addressof(each), len(each))),
    )
    made.buffers = buffers
    return made


def messages(*buffers):
    """Returns an array of struct mmsghdr, whose first element also serves as a struct msghdr."""
    vectors = [vector(each) for each in buffers]
    made = memory(
        "16xQQ32x" * len(vectors),
        *(part for each in vectors for part in (ctypes.addressof(each), 1)),
    )
    made.vectors = vectors
    return made


def address(host, port):
    """Returns a struct sockaddr and its size."""
    if ":" in host:
        return memory(
            "H2s4x16s4x", socket.AF_INET6, port.to_bytes(2), socket.inet_pton(socket.AF_INET6, host)
        ), 28
    return memory("H2s4s8x", socket.AF_INET, port.to_bytes(2), socket.inet_aton(host)), 16


def later(*actions):
    """A child takes each action after a moment. No result may depend on whether the parent is
    waiting by then."""
    child = os.fork()
    if child == 0:
        try:
            for action in actions:
                time.sleep(MOMENT)
                action()
        finally:
            os._exit(0)
    return child


def keep_interrupting(restarts):
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.siginterrupt(signal.SIGALRM, not restarts)
    signal.setitimer(signal.ITIMER_REAL, MOMENT / 4, MOMENT / 4)


def connection():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        client = socket.create_connection(listener.getsockname())
        return client, listener.accept()[0]
