"""Differential tests of TCP, UDP and Unix sockets. They use only the loopback interface."""

import fcntl
import os
import select
import signal
import socket
import struct
from socket import AF_INET, AF_INET6, IPPROTO_TCP, SOL_SOCKET

from linux import address, call, connection, keep_interrupting, later, memory, messages, see, test

FIOSETOWN = 0x8901


def bound_socket(kind=socket.SOCK_STREAM):
    made = socket.socket(type=kind)
    made.bind(("127.0.0.1", 0))
    return made, address(*made.getsockname())


def await_hang_up(file):
    poll = select.poll()
    poll.register(file, 0)
    poll.poll()


@test
def a_socket_without_a_connection_refuses_to_work():
    file = call("socket", AF_INET, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
    call("bind", file, *address("127.0.0.1", 0))
    for _ in "closed", "listening":
        call("sendto", file, b"x", 1, socket.MSG_NOSIGNAL)
        call("recvfrom", file, memory(1), 1)
        call("getpeername", file, memory(16), memory("i", 16))
        call("accept", file)
        call("shutdown", file, socket.SHUT_WR)
        call("bind", file, *address("127.0.0.1", 0))
        call("listen", file, 1)
    see(select.select([file], [file], [], 0))


@test
def a_port_belongs_to_its_socket_and_its_address():
    first, taken = bound_socket()
    first.listen()
    call("bind", socket.socket(), *taken)
    call("bind", socket.socket(), *address("192.0.2.77", 0))
    call("connect", socket.socket(), *address("127.0.0.2", first.getsockname()[1]))
    first.close()
    call("bind", socket.socket(), *taken)


@test
def a_refused_socket_connects_at_its_second_attempt():
    server, target = bound_socket()
    client, hasty = socket.socket(), socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
    call("connect", hasty, *target)
    await_hang_up(hasty)
    see([hasty.getsockopt(SOL_SOCKET, socket.SO_ERROR) for _ in range(2)])
    for _ in range(3):
        call("connect", client, *target)
        server.listen()

    own, seen = memory(16), memory(16)
    call("getsockname", client, own, memory("i", 16))
    accepted = call("accept4", server, seen, memory("i", 16), socket.SOCK_NONBLOCK)
    see(own.raw == seen.raw, os.get_blocking(accepted), os.get_inheritable(accepted))


@test
def ipv6_reaches_ipv4_by_a_mapped_address():
    if not socket.has_dualstack_ipv6():
        return
    with socket.create_server(("127.0.0.1", 0)) as server, socket.socket(AF_INET6) as client:
        call("connect", client, *address("::ffff:127.0.0.1", server.getsockname()[1]))
        see(client.getsockname()[0], server.accept()[1][0])


@test
def a_connection_inherits_the_options_of_its_listener():
    server, value = socket.create_server(("127.0.0.1", 0)), memory("i", 17)
    call("setsockopt", server, IPPROTO_TCP, socket.TCP_KEEPIDLE, value, 4)
    call("setsockopt", server, IPPROTO_TCP, 999, value, 4)
    with socket.create_connection(server.getsockname()), server.accept()[0] as accepted:
        for option in (
            (IPPROTO_TCP, socket.TCP_KEEPIDLE),
            (SOL_SOCKET, socket.SO_DOMAIN),
            (SOL_SOCKET, socket.SO_ACCEPTCONN),
        ):
            call("getsockopt", accepted, *option, value, memory("i", 4))
            see(value.raw)


@test
def accept_is_restarted_interrupted_and_shut_down():
    server = socket.create_server(("127.0.0.1", 0))
    for restarts in False, True:
        keep_interrupting(restarts)
        if restarts:
            later(lambda: server.shutdown(socket.SHUT_RD))
        call("accept", server)


@test
def a_large_message_is_sent_and_received_whole():
    client, server = connection()
    size = 8 << 20
    later(lambda: server.send(server.recv(size, socket.MSG_WAITALL)))
    call("sendmsg", client, messages(memory(size)))
    call("recvmsg", client, messages(memory(size)), socket.MSG_WAITALL)

    server.send(b"ab")
    client.recv(1, socket.MSG_PEEK)
    client.setsockopt(SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("2q", 0, 50_000))
    for _ in range(2):
        call("recvfrom", client, memory(4), 4, socket.MSG_WAITALL)


@test
def a_close_is_orderly_or_a_reset():
    for how in "orderly", "unread", "linger":
        client, server = connection()
        if how == "unread":
            server.send(b"x")
            client.recv(1, socket.MSG_PEEK)
        client.setsockopt(SOL_SOCKET, socket.SO_LINGER, struct.pack("2i", how == "linger", 0))
        client.close()
        for name in "read", "read", "write":
            call(name, server, memory(1), 1)
        await_hang_up(server)
        call("write", server, b"x", 1)


@test
def several_datagrams_move_in_one_call():
    receiver, target = bound_socket(socket.SOCK_DGRAM)
    sender = socket.socket(type=socket.SOCK_DGRAM)
    call("connect", sender, *target)
    call("sendmmsg", sender, messages(memory(1), memory(2)), 2)
    later(lambda: sender.send(b"abc"))
    received = messages(memory(9), memory(9), memory(9))
    call("recvmmsg", receiver, received, 3)
    see(struct.unpack("56xI4x" * 3, received))


@test
def a_unix_socket_has_many_spellings_and_a_limited_queue():
    server = socket.socket(socket.AF_UNIX)
    server.bind("socket")
    server.listen(0)
    os.symlink("socket", "link")
    later(server.accept, signal.pause)
    for path in b"./link", b"/proc/self/cwd/socket", b"other":
        call("connect", socket.socket(socket.AF_UNIX), memory("H108s", socket.AF_UNIX, path), 110)


@test
def a_socket_signals_its_owner():
    client, server = connection()
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGIO])
    call("ioctl", client, FIOSETOWN, memory("i", os.getpid()))
    fcntl.fcntl(client, fcntl.F_SETFL, os.O_ASYNC)
    later(lambda: server.send(b"x"), signal.pause)
    see(signal.sigwait([signal.SIGIO]))
