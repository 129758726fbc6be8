"""Fails when one of our libraries accesses the machine directly: the time, randomness, threads,
files, sockets or the environment.

Whatever runs in the simulator may only get these through the seam, or a seed would no longer
determine a run. The check reads the undefined symbols of each static library (`nm -uC`), so that it
also sees what came in through another library's header. The parts which may touch the machine are
not looked at: the real backend, the supervisor of other programs, and the program with its
campaigns.
"""

import collections
import pathlib
import re
import subprocess

import pytest

from support.program import build_description

EXEMPT = {
    "lib/runtime/asio",
    "sim/process",
    "sim/proxy",
    "harness/real",
    "harness/campaign",
    "harness/property",
    "cli/common",
    "cli",
    "app/cli",
    # It reads the user's repository before a run begins.
    "app/project",
    # It does that between its runs, and limits their real time. No verdict comes from those.
    "app/init",
}
# These clients run as supervised processes, whose system calls the supervisor simulates.
EXEMPT_OBJECTS = {"queue_client.cc.o", "client.cc.o"}

# What is forbidden, by kind. C functions are whole symbols; C++ names are prefixes of demangled
# ones.
FORBIDDEN_C = {
    "time": (
        "clock_gettime clock_getres gettimeofday time times clock ftime timespec_get localtime "
        "localtime_r mktime nanosleep clock_nanosleep usleep sleep alarm setitimer timer_create "
        "timerfd_create"
    ),
    "randomness": (
        "rand rand_r srand random srandom drand48 lrand48 mrand48 getrandom getentropy arc4random "
        "arc4random_uniform"
    ),
    "environment": (
        "getenv secure_getenv setenv getpid getppid gethostname uname setlocale sysinfo "
        "sched_getcpu"
    ),
    "threads": (
        "pthread_create thrd_create fork vfork clone posix_spawn posix_spawnp execve execv execvp "
        "system popen"
    ),
    "files": (
        "open open64 openat openat64 creat creat64 fopen fopen64 freopen freopen64 fdopen opendir "
        "mkdir mkdirat rename renameat unlink unlinkat remove stat stat64 lstat fstatat fsync "
        "fdatasync ftruncate ftruncate64 pread pread64 pwrite pwrite64 preadv pwritev readlink "
        "realpath mkstemp tmpfile access flock io_uring_queue_init"
    ),
    "sockets": (
        "socket socketpair connect bind listen accept accept4 send sendto sendmsg recv recvfrom "
        "recvmsg poll ppoll select epoll_create epoll_create1 epoll_wait getaddrinfo gethostbyname "
        "pipe pipe2 eventfd"
    ),
    "memory maps": "mmap mmap64",
}
FORBIDDEN_CXX = {
    "time": [
        "std::chrono::_V2::steady_clock::now",
        "std::chrono::_V2::system_clock::now",
        "std::chrono::__1::",
    ],
    "randomness": ["std::random_device::"],
    "threads": [
        "std::thread::",
        "std::jthread::",
        "std::this_thread::__sleep_for",
        "std::condition_variable::",
        "std::__future_base::",
        "std::__atomic_futex_unsigned_base::",
    ],
    "files": [
        "std::basic_filebuf<",
        "std::basic_ifstream<",
        "std::basic_ofstream<",
        "std::basic_fstream<",
        "std::filesystem::",
        "std::__basic_file<",
    ],
}
# Fiber stacks are guarded mappings, made by the runtime.
ALLOWED = {"lib/runtime": {"mmap", "mmap64"}}

C_KINDS = {name: kind for kind, names in FORBIDDEN_C.items() for name in names.split()}


def kind_of(symbol):
    """The kind of forbidden thing that `symbol` is, or None."""
    plain = symbol.split("@")[0]
    if plain in C_KINDS:
        return C_KINDS[plain]
    # A template's symbol starts with its return type, a guard's or table's with words: look after
    # any of them.
    for kind, prefixes in FORBIDDEN_CXX.items():
        for prefix in prefixes:
            if symbol.startswith(prefix) or re.search(
                r"(?:^| (?:for|to) )" + re.escape(prefix), symbol
            ):
                return kind
    return None


def undefined(archive):
    """Yields (object file, undefined symbol) of an archive or object file."""
    nm = build_description()["nm"]
    run = subprocess.run([nm, "-uC", str(archive)], check=True, capture_output=True, text=True)
    member = pathlib.Path(archive).name
    for line in run.stdout.splitlines():
        if line.endswith(":"):
            member = line[:-1]
        elif match := re.match(r"\s+[Uwv] (.*)", line):
            yield member, match[1]


def audit(archive, allowed=()):
    """The findings of one archive, as printable lines."""
    return [
        f"{archive}: {member} calls {symbol} ({kind})"
        for member, symbol in undefined(archive)
        if member not in EXEMPT_OBJECTS
        and symbol.split("@")[0] not in allowed
        and (kind := kind_of(symbol))
    ]


GUILTY = {
    "time": [
        "#include <time.h>\nlong f() { timespec t; clock_gettime(CLOCK_MONOTONIC, &t); return "
        "t.tv_nsec; }",
        "#include <time.h>\nlong f() { return time(nullptr); }",
        "#include <chrono>\nlong f() { return "
        "std::chrono::steady_clock::now().time_since_epoch().count(); }",
        "#include <chrono>\nlong f() { return "
        "std::chrono::system_clock::now().time_since_epoch().count(); }",
    ],
    "randomness": [
        "#include <random>\nunsigned f() { return std::random_device()(); }",
        "#include <stdlib.h>\nint f() { return rand(); }",
    ],
    "environment": ['#include <stdlib.h>\nchar* f() { return getenv("HOME"); }'],
    "threads": [
        "#include <thread>\nvoid g();\nvoid f() { std::thread(g).join(); }",
        "#include <pthread.h>\nvoid* g(void*);\n"
        "void f() { pthread_t t; pthread_create(&t, nullptr, g, nullptr); }",
    ],
    "files": [
        '#include <fcntl.h>\nint f() { return open("x", O_RDONLY); }',
        '#include <stdio.h>\nFILE* f() { return fopen("x", "r"); }',
        '#include <fstream>\nint f() { std::ifstream in("x"); return in.get(); }',
        '#include <filesystem>\nbool f() { return std::filesystem::exists("x"); }',
    ],
    "sockets": ["#include <sys/socket.h>\nint f() { return socket(AF_INET, SOCK_STREAM, 0); }"],
    "memory maps": [
        "#include <sys/mman.h>\nvoid* f() { return mmap(nullptr, 4096, PROT_READ, MAP_PRIVATE, "
        "-1, 0); }"
    ],
}
INNOCENT = [
    '#include <stdio.h>\nvoid f() { fputs("x", stderr); }',
    '#include <map>\n#include <string>\nstd::map<int, std::string> f() { return {{1, "time"}}; }',
    "#include <chrono>\nlong f(std::chrono::nanoseconds t) { return t.count(); }",
]


def test_no_library_uses_the_machine_directly():
    """A library of several components is exempt only if all of them are."""
    libraries = collections.defaultdict(set)
    for component in build_description()["components"]:
        if component["archive"]:
            libraries[component["archive"]].add(component["folders"].split()[0])

    audited = {archive: folders for archive, folders in libraries.items() if folders - EXEMPT}
    assert len(audited) >= 8
    for archive, folders in audited.items():
        allowed = {symbol for folder in folders for symbol in ALLOWED.get(folder, ())}
        assert audit(archive, allowed) == []


def findings_in(text):
    pathlib.Path("snippet.cc").write_text(text + "\n")
    command = [build_description()["compiler"], "-std=c++23", "-O1", "-c", "snippet.cc"]
    subprocess.run(command, check=True)
    return audit("snippet.o")


@pytest.mark.ci
def test_each_kind_of_call_is_found_and_clean_code_passes(folder):
    for kind, snippets in GUILTY.items():
        for text in snippets:
            assert any(line.endswith(f"({kind})") for line in findings_in(text)), text
    for text in INNOCENT:
        assert findings_in(text) == []
