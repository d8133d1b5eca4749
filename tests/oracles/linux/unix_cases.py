"""Unix sockets."""

import array
import os
import select
import signal
import socket
import stat
import struct
import termios
import threading
from socket import AF_UNIX, MSG_DONTWAIT, MSG_PEEK, SCM_RIGHTS, SOCK_DGRAM, SOCK_SEQPACKET, SOCK_STREAM, SOL_SOCKET

from kit import fails, same
from socket_kit import events, int_ioctl


def bound(name, kind=SOCK_STREAM):
    sock = socket.socket(AF_UNIX, kind)
    sock.bind(name)
    return sock


def listening(name, kind=SOCK_STREAM, backlog=5):
    sock = bound(name, kind)
    sock.listen(backlog)
    return sock


def connected(name, kind=SOCK_STREAM):
    sock = socket.socket(AF_UNIX, kind | socket.SOCK_NONBLOCK)
    sock.connect(name)
    return sock


def rights(*fds):
    return [(SOL_SOCKET, SCM_RIGHTS, array.array("i", fds))]


def receive_fds(sock, size, room=64, flags=0):
    data, control, result_flags, _ = sock.recvmsg(size, room, flags)
    return data, [fd for _, _, raw in control for fd in array.array("i", raw)], result_flags


def fill(sock, message):
    for count in range(100_000):
        try:
            sock.send(message, MSG_DONTWAIT)
        except BlockingIOError:
            return count
    raise AssertionError("the buffer has no limit")


def test_a_name_is_reported_as_it_was_given():
    listener = listening("relative")
    client = connected("./relative")
    server, peer = listener.accept()
    same((listener.getsockname(), server.getsockname(), client.getpeername()), ("relative",) * 3)
    same((peer, client.getsockname()), ("", ""))
    same(os.stat("relative").st_mode, stat.S_IFSOCK | 0o755)
    with fails("EINVAL"):
        listener.bind("second")


def test_a_name_belongs_to_the_file():
    listener = listening("old")
    os.rename("old", "new")
    os.symlink("new", "link")
    connected("link")
    with fails("ENOENT"):
        connected("old")
    os.chmod("new", 0o500)
    with fails("EACCES"):
        connected("new")
    os.chmod("new", 0o700)
    with fails("EPROTOTYPE"):
        connected("new", SOCK_DGRAM)
    listener.close()
    with fails("ECONNREFUSED"):
        connected("new")
    with fails("EADDRINUSE"):
        bound("new")


def test_a_name_can_be_bound_again_after_unlink():
    first = listening("name")
    os.unlink("name")
    second = listening("name")
    connected("name")
    same((events(first), events(second)), (0, select.POLLIN))


def test_abstract_names_are_exact_and_end_with_their_socket():
    first = bound("")
    name = first.getsockname()
    assert len(name) == 6 and name[0] == 0 and int(name[1:], 16) >= 0
    with fails("EADDRINUSE"):
        bound(name)
    same(bound(name + b"\0").getsockname(), name + b"\0")
    with fails("ECONNREFUSED"):
        connected(name)
    first.close()
    bound(name)


def test_calls_in_the_wrong_state_fail():
    sock = socket.socket(AF_UNIX)
    for error, call in [
        ("EINVAL", sock.listen),
        ("EINVAL", sock.accept),
        ("EINVAL", lambda: sock.recv(1)),
        ("ENOTCONN", lambda: sock.send(b"x")),
        ("EOPNOTSUPP", lambda: sock.sendto(b"x", "name")),
        ("EINVAL", lambda: sock.shutdown(3)),
        ("EOPNOTSUPP", socket.socket(AF_UNIX, SOCK_DGRAM).listen),
        ("ENOTCONN", lambda: socket.socket(AF_UNIX, SOCK_DGRAM).send(b"x")),
    ]:
        with fails(error):
            call()
    same(events(sock), select.POLLOUT | select.POLLHUP)


def test_a_full_backlog_makes_connect_wait():
    listener = listening("name", backlog=1)
    clients = [connected("name"), connected("name")]
    with fails("EAGAIN"):
        connected("name")
    accepting = threading.Timer(0.02, listener.accept)
    accepting.start()
    socket.socket(AF_UNIX).connect("name")
    accepting.join()
    listener.close()
    with fails("ECONNRESET"):
        clients[1].recv(1)


def test_closing_with_unread_data_resets_the_peer():
    one, other = socket.socketpair()
    one.send(b"unread")
    other.send(b"last")
    other.close()
    same(one.recv(9), b"last")
    with fails("ECONNRESET"):
        one.recv(9)
    same(one.recv(9), b"")
    same(events(one), select.POLLIN | select.POLLOUT | select.POLLHUP | select.POLLRDHUP)


def test_shutdown_acts_on_both_ends():
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGPIPE])
    one, other = socket.socketpair()
    one.shutdown(socket.SHUT_RD)
    same(one.recv(1), b"")
    for flags, pending in (socket.MSG_NOSIGNAL, set()), (0, {signal.SIGPIPE}):
        with fails("EPIPE"):
            other.send(b"x", flags)
        same(signal.sigpending(), pending)
    one.send(b"x")
    one.shutdown(socket.SHUT_WR)
    same((other.recv(9), other.recv(9)), (b"x", b""))


def test_a_stream_can_be_peeked_and_awaited_in_full():
    one, other = socket.socketpair()
    one.send(b"ab")
    one.send(b"cd")
    same((other.recv(3, MSG_PEEK), int_ioctl(other, termios.FIONREAD), other.recv(3)), (b"abc", 4, b"abc"))
    data = bytes(range(256)) * 4096
    threading.Thread(target=one.send, args=[data]).start()
    assert other.recv(1 + len(data), socket.MSG_WAITALL) == b"d" + data
    one.send(b"end")
    one.shutdown(socket.SHUT_WR)
    same(other.recv(9, socket.MSG_WAITALL), b"end")


def test_the_send_buffer_limits_unread_messages():
    for kind in SOCK_STREAM, SOCK_DGRAM, SOCK_SEQPACKET:
        one, other = socket.socketpair(type=kind)
        one.setsockopt(SOL_SOCKET, socket.SO_SNDBUF, 8192)
        count = fill(one, bytes(1000))
        assert 4 <= count <= 16, count
        same(events(one), 0)
        for _ in range(count):
            other.recv(1000)
        same((events(one), int_ioctl(one, termios.TIOCOUTQ)), (select.POLLOUT, 0))
    with fails("EMSGSIZE"):
        one.send(bytes(16384))


def test_a_full_datagram_queue_wakes_its_sender():
    receiver = bound("name", SOCK_DGRAM)
    sender = connected("name", SOCK_DGRAM)
    count = fill(sender, b"x")
    threading.Timer(0.02, lambda: [receiver.recv(1) for _ in range(count)]).start()
    same(select.select([], [sender], [], 20)[1], [sender])


def test_datagrams_keep_their_boundaries_and_senders():
    receiver, sender = bound("receiver", SOCK_DGRAM), bound("sender", SOCK_DGRAM)
    for message in b"too long", b"", b"x":
        sender.sendto(message, "receiver")
    same(receiver.recvmsg(3), (b"too", [], socket.MSG_TRUNC, "sender"))
    same((receiver.recv(9), receiver.recv(9)), (b"", b"x"))
    receiver.connect("sender")
    with fails("EPERM"):
        socket.socket(AF_UNIX, SOCK_DGRAM).sendto(b"x", "receiver")
    sender.close()
    for error in "ECONNREFUSED", "ENOTCONN":
        with fails(error):
            receiver.send(b"x")


def test_seqpacket_has_connections_and_boundaries():
    listener = listening("name", SOCK_SEQPACKET)
    client = connected("name", SOCK_SEQPACKET)
    client.send(b"one")
    client.send(b"two")
    client.close()
    server = listener.accept()[0]
    same([server.recv(2), server.recv(9), server.recv(9)], [b"on", b"two", b""])
    with fails("EPIPE"):
        server.send(b"x")


def test_descriptors_travel_with_their_first_byte():
    one, other = socket.socketpair()
    reader, writer = os.pipe()
    one.send(b"ab")
    one.sendmsg([b"cd"], rights(writer))
    one.send(b"ef")
    os.close(writer)
    same(receive_fds(other, 2), (b"ab", [], 0))
    data, fds, _ = receive_fds(other, 9, flags=socket.MSG_CMSG_CLOEXEC)
    same((data, len(fds), os.get_inheritable(fds[0])), (b"cd", 1, False))
    same(receive_fds(other, 9), (b"ef", [], 0))
    os.write(fds[0], b"x")
    same(os.read(reader, 9), b"x")


def test_descriptors_without_room_are_closed():
    for room, count in (0, 0), (socket.CMSG_LEN(0), 0), (socket.CMSG_LEN(4), 1), (socket.CMSG_LEN(11), 2):
        one, other = socket.socketpair()
        reader, writer = os.pipe()
        one.sendmsg([b"x"], rights(reader, reader, writer))
        os.close(writer)
        _, fds, flags = receive_fds(other, 1, room)
        same((len(fds), flags, os.read(reader, 1)), (count, socket.MSG_CTRUNC, b""))


def test_bad_control_messages_send_nothing():
    one, other = socket.socketpair()
    foreign = struct.pack("iII", os.getpid(), 0, 0)
    for error, control in [
        ("EBADF", rights(999)),
        ("EINVAL", rights(*[1] * 254)),
        ("EINVAL", [(SOL_SOCKET, 99, b"")]),
        ("EPERM", [(SOL_SOCKET, socket.SCM_CREDENTIALS, foreign)]),
    ]:
        with fails(error):
            one.sendmsg([b"x"], control)
    same(events(other), select.POLLOUT)


def test_credentials_name_the_other_process():
    listener = listening("name")
    pid = os.fork()
    if pid == 0:
        connected("name").send(b"x")
        os._exit(0)
    os.waitpid(pid, 0)
    server = listener.accept()[0]
    expected = struct.pack("iII", pid, os.getuid(), os.getgid())
    same(server.getsockopt(SOL_SOCKET, socket.SO_PEERCRED, 12), expected)
    server.setsockopt(SOL_SOCKET, socket.SO_PASSCRED, 1)
    same(server.recvmsg(1, 64)[1], [(SOL_SOCKET, socket.SCM_CREDENTIALS, expected)])
