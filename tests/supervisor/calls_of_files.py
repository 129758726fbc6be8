"""Differential tests of files and pipes. Each runs in an empty directory."""

import ctypes
import mmap
import os
import stat
import time
from pathlib import Path

from linux import HERE, call, keep_interrupting, later, memory, raw, see, test, vector


def see_directory():
    for path in sorted(Path().rglob("*")):
        status = path.lstat()
        see(str(path), stat.filemode(status.st_mode)[0], abs(status.st_mtime - time.time()) < 60)
        if path.is_file():
            see(status.st_nlink, path.read_bytes())


@test
def content_is_written_and_read_in_each_way():
    call("write", call("creat", b"a", 0o600), b"abcdef", 6)
    file, first, second = call("open", b"a", os.O_RDWR), memory(2), memory(9)
    call("writev", file, vector(memory("c", b"1"), memory("c", b"2")), 2)
    call("pwrite64", file, b"x", 1, 8)
    call("pwritev", file, vector(memory("c", b"y")), 1, 3)
    call("pread64", file, first, 2, -1)
    for name in "readv", "preadv":
        call(name, file, vector(first, second), 2, 1)
        see(first.raw, second.raw)
    call("write", os.open("a", os.O_RDONLY), b"z", 1)
    call("copy_file_range", file, 0, -1, 0, 1)
    see_directory()


@test
def a_length_changes_in_each_way():
    file = call("openat", HERE, b"a", os.O_CREAT | os.O_RDWR, 0o600)
    os.write(file, b"abcdef")
    for change in (
        ("truncate", b"a", 4),
        ("ftruncate", file, 2),
        ("fallocate", file, 0, 1, 4),
        ("ftruncate", file, -1),
        ("open", b"a", os.O_CREAT | os.O_EXCL | os.O_TRUNC),
        ("open", b"a", os.O_WRONLY | os.O_TRUNC),
    ):
        call(*change)
        see_directory()


@test
def syncs_succeed():
    file = os.open("a", os.O_CREAT | os.O_WRONLY)
    for name in "fsync", "fdatasync", "syncfs":
        call(name, file)
        call(name, 99)
    call("sync")


@test
def names_change_in_each_way():
    Path("a").write_text("text")
    for change in (
        ("mkdir", b"d/", 0o700),
        ("mkdirat", HERE, b"d/e", 0o700),
        ("link", b"a", b"d/b"),
        ("link", b"a", b"d"),
        ("linkat", HERE, b"a", HERE, b"c"),
        ("symlink", b"d", b"s"),
        ("symlinkat", b"../new", HERE, b"d/e/t"),
        ("creat", b"s/e/t", 0o600),
        ("rmdir", b"d/e"),
        ("mknod", b"n", 0o600),
        ("unlink", b"d"),
        ("rename", b"a", b"c"),
        ("renameat2", HERE, b"n", HERE, b"a", 1),
        ("renameat", HERE, b"n", HERE, b"s/b"),
        ("rename", b"s", b"c"),
        ("unlinkat", HERE, b"c/new"),
        ("utimensat", HERE, b"a"),
        ("unlink", b"a/"),
        ("creat", b"/proc/self/cwd/f", 0o600),
        ("symlink", b"a", b"g"),
        ("open", b"g", os.O_WRONLY | os.O_TRUNC | os.O_NOFOLLOW),
    ):
        call(*change)
        see_directory()


@test
def a_file_outlives_the_name_by_which_it_was_opened():
    file = os.open("a", os.O_CREAT | os.O_RDWR)
    os.link("a", "b")
    for name in "a", "b":
        os.unlink(name)
        call("write", file, b"x", 1)
        see(os.pread(file, 9, 0))
        see_directory()


@test
def a_mapping_becomes_writable():
    Path("a").write_text("old")
    begin = call(
        "mmap", 0, 3, mmap.PROT_READ, mmap.MAP_SHARED, os.open("a", os.O_RDWR), exact=False
    )
    call("mprotect", begin, 3, mmap.PROT_READ | mmap.PROT_WRITE)
    ctypes.memmove(begin, b"new", 3)
    see(Path("a").read_text())


@test
def a_mapping_grows_and_is_synced():
    file = os.open("a", os.O_CREAT | os.O_RDWR)
    os.ftruncate(file, 3 * mmap.PAGESIZE)
    access, may_move, synchronous = mmap.PROT_READ | mmap.PROT_WRITE, 1, 4
    begin = call("mmap", 0, 1, access, mmap.MAP_SHARED, file, exact=False)
    begin = call("mremap", begin, 1, 3 * mmap.PAGESIZE, may_move, exact=False)
    ctypes.memmove(begin + 2 * mmap.PAGESIZE, b"new", 3)
    os.pwrite(file, b"!", 2 * mmap.PAGESIZE + 3)
    raw("munmap", begin + mmap.PAGESIZE, 1)
    for offset, size in (0, 1), (1, 1), (0, 0), (0, 3 * mmap.PAGESIZE):
        call("msync", begin + offset, size, synchronous)
    see(os.pread(file, 5, 2 * mmap.PAGESIZE), ctypes.string_at(begin + 2 * mmap.PAGESIZE, 5))


@test
def a_file_system_tells_its_space():
    call("statfs", b".", memory(120))
    call("statfs", b"missing", memory(120))
    call("fstatfs", os.open(".", os.O_RDONLY), 0)


@test
def a_file_without_a_name_gets_one():
    follow = 0x400  # AT_SYMLINK_FOLLOW
    for name, flags in (b"a", 0), (b"a", 0), (b"b", os.O_EXCL):
        file = os.open(".", os.O_TMPFILE | os.O_RDWR | flags)
        os.write(file, b"before")
        call("fsync", file)
        os.write(file, b" and")
        for given in 0, follow:
            call("linkat", HERE, b"/proc/self/fd/%d" % file, HERE, name, given)
        os.write(file, b" after")
    call("linkat", HERE, b"/proc/self/fd/%d" % os.open("a", os.O_RDONLY), HERE, b"c", follow)
    see_directory()


@test
def bytes_are_copied_between_files():
    Path("a").write_text("abcdef")
    source, target = os.open("a", os.O_RDWR), os.open("b", os.O_CREAT | os.O_WRONLY)
    position = memory("q", 4)
    call("copy_file_range", source, 0, target, 0, 2)
    call("copy_file_range", source, position, target, memory("q", 3), 9)
    call("copy_file_range", source, position, target, 0, 9)
    call("copy_file_range", source, 0, source, memory("q", 3), 2)
    call("copy_file_range", target, 0, source, 0, 1)
    call("sendfile", target, source, 0, 1)
    see(position.raw, os.lseek(source, 0, os.SEEK_CUR), os.lseek(target, 0, os.SEEK_CUR))
    see_directory()


@test
def either_end_of_a_named_pipe_waits_for_the_other():
    for name in b"a", b"b":
        call("mknodat", HERE, name, stat.S_IFIFO | 0o600)
    call("open", b"a", os.O_WRONLY | os.O_NONBLOCK)
    later(lambda: Path("a").write_text("text"), Path("b").read_text)
    see(Path("a").read_text(), Path("b").write_text("x" * 200_000))


@test
def a_signal_restarts_a_transfer_or_cuts_it_short():
    reading, writing = os.pipe()
    keep_interrupting(restarts=True)
    later(lambda: os.write(writing, b"x"))
    call("read", reading, memory(9), 9)
    call("write", writing, memory(1 << 20), 1 << 20)
    keep_interrupting(restarts=False)
    call("write", writing, b"x", 1)
    call("read", writing, memory(1), 1)


@test
def bytes_move_between_pipes_and_files():
    (first, to_first), (second, to_second) = os.pipe(), os.pipe()
    file = os.open("a", os.O_CREAT | os.O_RDWR)
    later(lambda: raw("write", to_first, b"abc", 3))
    call("tee", first, to_second, 9)
    call("splice", second, 0, file, 0, 9)
    call("splice", second, 0, file, 0, 9, os.SPLICE_F_NONBLOCK)
    call("sendfile", to_first, file, memory(8), 2)
    see(os.read(first, 9))
    see_directory()
