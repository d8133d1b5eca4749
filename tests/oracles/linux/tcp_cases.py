"""TCP on the loopback interface: tcp(7), and the TCP parts of the socket calls."""

import errno
import fcntl
import os
import select
import signal
import socket
import struct
import termios
import threading
import time
from socket import IPPROTO_TCP, SOL_SOCKET

from kit import fails, guest_only, same

IN, OUT, PRI, ERR, HUP, RDHUP = (getattr(select, f"POLL{n}") for n in ("IN", "OUT", "PRI", "ERR", "HUP", "RDHUP"))
ESTABLISHED, FIN_WAIT2, CLOSE, CLOSE_WAIT, LISTEN = 1, 5, 7, 8, 10
SIOCATMARK, SIOCOUTQNSD = 0x8905, 0x894B
TCP_INQ = 36


def listener(backlog=8, *options):
    server = socket.socket()
    for option in options:
        server.setsockopt(*option)
    server.bind(("127.0.0.1", 0))
    server.listen(backlog)
    return server


def pair(*options):
    """A client and its accepted peer. Both have the options."""
    with listener(8, *options) as server:
        client = socket.socket()
        for option in options:
            client.setsockopt(*option)
        client.connect(server.getsockname())
        return client, server.accept()[0]


def small_pair():
    return pair((SOL_SOCKET, socket.SO_RCVBUF, 4096), (SOL_SOCKET, socket.SO_SNDBUF, 4096))


def events(sock, wanted=IN | OUT | PRI | RDHUP, seconds=0):
    poller = select.poll()
    poller.register(sock, wanted)
    return sum(bits for _, bits in poller.poll(seconds * 1000))


def wait_for(sock, wanted):
    assert events(sock, wanted, 20) & wanted


def eventually(condition):
    for _ in range(2000):
        if condition():
            return
        time.sleep(0.01)
    raise AssertionError("the condition never held")


def state(sock):
    return sock.getsockopt(IPPROTO_TCP, socket.TCP_INFO, 1)[0]


def ask(sock, request):
    return struct.unpack("i", fcntl.ioctl(sock, request, bytes(4)))[0]


def set_linger(sock, seconds):
    sock.setsockopt(SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, seconds))


def fill(sock):
    """Sends until the peer's window and the send buffer are full. Returns the number of bytes."""
    total = 0
    while events(sock, OUT, 0.1):
        try:
            while True:
                total += sock.send(bytes(65536), socket.MSG_DONTWAIT)
        except BlockingIOError:
            pass
    return total


def read_all(sock):
    return b"".join(iter(lambda: sock.recv(1 << 20), b""))


def start_connecting(address):
    client = socket.socket()
    client.setblocking(False)
    same(client.connect_ex(address), errno.EINPROGRESS)
    return client


def full_listener():
    server = listener(0)
    first = socket.create_connection(server.getsockname())
    wait_for(server, IN)
    return server, first


def test_a_new_socket_is_not_connected():
    sock = socket.socket()
    same(events(sock), OUT | HUP)
    same(state(sock), CLOSE)
    for call in lambda: sock.recv(1), sock.getpeername, lambda: sock.shutdown(socket.SHUT_RDWR):
        with fails("ENOTCONN"):
            call()
    with fails("EPIPE"):
        sock.send(b"x")
    with fails("EINVAL"):
        sock.accept()


def test_a_nonblocking_connect_is_in_progress_even_on_loopback():
    server = listener()
    client = start_connecting(server.getsockname())
    wait_for(client, OUT)
    same(client.getsockopt(SOL_SOCKET, socket.SO_ERROR), 0)
    same([client.connect_ex(server.getsockname()) for _ in range(2)], [0, errno.EISCONN])
    same(server.accept()[1], client.getsockname())


def test_a_refused_connect_reports_its_error_once_and_can_be_repeated():
    closed = socket.socket()
    closed.bind(("127.0.0.1", 0))
    client = start_connecting(closed.getsockname())
    wait_for(client, ERR)
    same(events(client), IN | OUT | ERR | HUP | RDHUP)
    same([client.getsockopt(SOL_SOCKET, socket.SO_ERROR) for _ in range(2)], [errno.ECONNREFUSED, 0])
    same(client.connect_ex(closed.getsockname()), errno.ECONNABORTED)
    client.setblocking(True)
    same(client.connect_ex(closed.getsockname()), errno.ECONNREFUSED)
    closed.listen()
    client.connect(closed.getsockname())


def test_a_listener_queues_one_more_than_its_backlog_and_drops_the_rest():
    server = listener(2)
    queued = [socket.create_connection(server.getsockname()) for _ in range(3)]
    eventually(lambda: struct.unpack_from("II", server.getsockopt(IPPROTO_TCP, socket.TCP_INFO, 32), 24) == (3, 2))
    late = start_connecting(server.getsockname())
    same(events(late, seconds=0.05), 0)
    same(late.connect_ex(server.getsockname()), errno.EALREADY)
    with fails("EAGAIN"):
        late.send(b"x")
    same([server.accept()[1] for _ in queued], [each.getsockname() for each in queued])
    same(server.accept()[1], late.getsockname())


def test_a_blocking_connect_is_in_progress_after_its_send_timeout():
    server, _first = full_listener()
    client = socket.socket()
    client.setsockopt(SOL_SOCKET, socket.SO_SNDTIMEO, struct.pack("ll", 0, 20_000))
    same([client.connect_ex(server.getsockname()) for _ in range(2)], [errno.EINPROGRESS, errno.EALREADY])


@guest_only("tcp(7), tcp_syn_retries")
def test_a_connect_gives_up_after_its_retries():
    server, _first = full_listener()
    for option, value, seconds in (socket.TCP_NODELAY, 0, 127), (socket.TCP_SYNCNT, 2, 7), (socket.TCP_USER_TIMEOUT, 2000, 2):
        client, began = socket.socket(), time.monotonic()
        client.setsockopt(IPPROTO_TCP, option, value)
        same(client.connect_ex(server.getsockname()), errno.ETIMEDOUT)
        same(round(time.monotonic() - began), seconds)


def test_closing_a_listener_resets_its_queue():
    server, client = full_listener()
    server.close()
    with fails("ECONNRESET"):
        client.recv(1)


def test_shutdown_ends_listening_and_wakes_accept():
    server = listener()
    same(state(server), LISTEN)
    threading.Timer(0.02, server.shutdown, [socket.SHUT_RD]).start()
    with fails("EINVAL"):
        server.accept()
    same(state(server), CLOSE)


def test_deferred_accept_waits_for_data():
    server = listener(8, (IPPROTO_TCP, socket.TCP_DEFER_ACCEPT, 20))
    same(server.getsockopt(IPPROTO_TCP, socket.TCP_DEFER_ACCEPT), 31)
    client = socket.create_connection(server.getsockname())
    same(events(server, seconds=0.05), 0)
    client.send(b"x")
    same(server.accept()[0].recv(1), b"x")


@guest_only("tcp(7), TCP_DEFER_ACCEPT")
def test_deferred_accept_ends_without_data():
    server = listener(8, (IPPROTO_TCP, socket.TCP_DEFER_ACCEPT, 3))
    client, began = socket.create_connection(server.getsockname()), time.monotonic()
    same(server.accept()[1], client.getsockname())
    same(round(time.monotonic() - began), 3)


def test_a_socket_can_connect_to_itself():
    sock = socket.socket()
    sock.bind(("127.0.0.1", 0))
    sock.connect(sock.getsockname())
    sock.send(b"x")
    same(sock.recv(1), b"x")


def test_a_large_write_arrives_complete_and_in_order():
    data = os.urandom(1 << 16) * 16
    for client, peer in pair(), pair((SOL_SOCKET, socket.SO_RCVBUF, 16384), (SOL_SOCKET, socket.SO_SNDBUF, 16384)):
        threading.Thread(target=lambda sock=client: (sock.send(data * 6), sock.close())).start()
        assert peer.recv(len(data), socket.MSG_WAITALL) == data
        assert read_all(peer) == data * 5


def test_small_buffers_limit_a_send():
    client, peer = small_pair()
    taken = client.send(bytes(2_000_000), socket.MSG_DONTWAIT)
    assert 4096 <= taken <= 40_000, taken
    taken += fill(client)
    same(events(client), 0)
    same(ask(client, termios.TIOCOUTQ) + ask(peer, termios.FIONREAD), taken)
    assert ask(client, SIOCOUTQNSD) > 0
    same(len(peer.recv(taken, socket.MSG_WAITALL)), taken)
    wait_for(client, OUT)


@guest_only("tcp_sndbuf_expand, with CUBIC and the default tcp_rmem and tcp_wmem")
def test_buffers_have_the_default_sizes():
    sizes = socket.SO_SNDBUF, socket.SO_RCVBUF
    same([socket.socket().getsockopt(SOL_SOCKET, each) for each in sizes], [16384, 131072])
    same([pair()[0].getsockopt(SOL_SOCKET, each) for each in sizes], [2626560, 131072])
    client, _peer = small_pair()
    same(client.send(bytes(2_000_000), socket.MSG_DONTWAIT), 6144)


def test_an_edge_triggered_writer_is_told_of_room():
    client, peer = small_pair()
    poller = select.epoll()
    poller.register(client, select.EPOLLOUT | select.EPOLLET)
    taken = fill(client)
    same(poller.poll(0), [])
    peer.recv(taken, socket.MSG_WAITALL)
    same(poller.poll(20), [(client.fileno(), select.EPOLLOUT)])


@guest_only("tcp(7), TCP_USER_TIMEOUT; RFC 9293, 3.8.6.1")
def test_a_closed_window_lasts_for_ever_unless_there_is_a_user_timeout():
    client, peer = small_pair()
    taken = fill(client)
    time.sleep(3000)
    same(len(peer.recv(taken, socket.MSG_WAITALL)), taken)
    client.setsockopt(IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 5000)
    fill(client)
    began = time.monotonic()
    with fails("ETIMEDOUT"):
        client.recv(1)
    same(round(time.monotonic() - began), 5)


def test_peeking_truncating_and_the_low_water_mark():
    client, peer = pair((IPPROTO_TCP, socket.TCP_NODELAY, 1))
    client.send(b"abcdef")
    same(peer.recv(2, socket.MSG_PEEK), b"ab")
    same(peer.recv_into(bytearray(2), 2, socket.MSG_TRUNC), 2)
    peer.setsockopt(SOL_SOCKET, socket.SO_RCVLOWAT, 5)
    same(events(peer), OUT)
    client.send(b"g")
    wait_for(peer, IN)
    peer.setsockopt(IPPROTO_TCP, TCP_INQ, 1)
    same(peer.recvmsg(2, 64)[:2], (b"cd", [(IPPROTO_TCP, TCP_INQ, struct.pack("i", 3))]))
    client.close()
    same(peer.recv(9, socket.MSG_WAITALL), b"efg")


def test_a_cork_holds_a_partial_segment_for_200_ms():
    for flags in 0, socket.MSG_MORE:
        client, peer = pair((IPPROTO_TCP, socket.TCP_CORK, flags == 0))
        began = time.monotonic()
        client.send(b"x", flags)
        same(peer.recv(1), b"x")
        assert time.monotonic() - began > 0.15


@guest_only("tcp(7), TCP_NODELAY; the minimal delay of an acknowledgment in Linux")
def test_two_small_writes_wait_for_a_delayed_acknowledgment_without_nodelay():
    for no_delay, expected_ms in (0, 40), (1, 0):
        client, peer = pair((IPPROTO_TCP, socket.TCP_NODELAY, no_delay))
        for _ in range(3):
            began = time.monotonic()
            client.send(b"a")
            client.send(b"b")
            peer.recv(2, socket.MSG_WAITALL)
            peer.send(b"c")
            client.recv(1)
        same(round((time.monotonic() - began) * 100) * 10, expected_ms)


def test_each_direction_closes_by_itself():
    client, peer = pair()
    client.shutdown(socket.SHUT_WR)
    same(peer.recv(1), b"")
    same((events(peer), state(peer)), (IN | OUT | RDHUP, CLOSE_WAIT))
    eventually(lambda: state(client) == FIN_WAIT2)
    with fails("EPIPE"):
        client.send(b"x")
    peer.send(b"answer")
    peer.close()
    same(read_all(client), b"answer")
    same((events(client), state(client)), (IN | OUT | HUP | RDHUP, CLOSE))


def test_a_write_to_a_closed_peer_succeeds_once_and_then_raises_sigpipe():
    client, peer = pair()
    peer.close()
    same(client.recv(1), b"")
    same(client.send(b"x"), 1)
    wait_for(client, HUP)
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGPIPE])
    for flags, pending in (socket.MSG_NOSIGNAL, set()), (0, {signal.SIGPIPE}):
        with fails("EPIPE"):
            client.send(b"x", flags)
        same(signal.sigpending(), pending)


def test_a_close_with_unread_data_or_no_linger_time_resets():
    for has_unread in True, False:
        client, peer = pair()
        if has_unread:
            client.send(b"x")
            wait_for(peer, IN)
        else:
            set_linger(peer, 0)
        peer.send(b"last")
        peer.close()
        wait_for(client, ERR)
        same(client.recv(9), b"last")
        with fails("ECONNRESET"):
            client.recv(9)
        same(client.recv(9), b"")


def test_a_closed_socket_still_delivers_its_data():
    client, peer = small_pair()
    taken = fill(client)
    client.close()
    same(len(read_all(peer)), taken)


def test_a_close_lingers_while_data_is_unsent():
    client, peer = small_pair()
    taken = fill(client)
    set_linger(client, 1)
    began = time.monotonic()
    client.close()
    assert time.monotonic() - began > 0.9
    set_linger(peer, 1000)
    same(len(read_all(peer)), taken)
    peer.close()


def in_time_wait(*options):
    client, peer = pair(*options)
    address = peer.getsockname()
    peer.close()
    client.recv(1)
    client.close()
    return address


def test_time_wait_keeps_a_port_unless_both_sockets_reuse_addresses():
    reuse = SOL_SOCKET, socket.SO_REUSEADDR, 1
    for old, new in ((), ()), ((), (reuse,)), ((reuse,), ()), ((reuse,), (reuse,)):
        address, sock = in_time_wait(*old), socket.socket()
        for option in new:
            sock.setsockopt(*option)
        if old and new:
            sock.bind(address)
            continue
        with fails("EADDRINUSE"):
            sock.bind(address)


@guest_only("TCP_TIMEWAIT_LEN in Linux")
def test_time_wait_lasts_a_minute():
    address = in_time_wait()
    time.sleep(59)
    with fails("EADDRINUSE"):
        socket.socket().bind(address)
    time.sleep(2)
    socket.socket().bind(address)


@guest_only("tcp(7), TCP_LINGER2")
def test_an_orphan_waits_for_the_fin_for_a_limited_time():
    client, peer = pair((IPPROTO_TCP, socket.TCP_LINGER2, 5))
    address = client.getsockname()
    client.close()
    time.sleep(4)
    with fails("EADDRINUSE"):
        socket.socket().bind(address)
    time.sleep(2)
    socket.socket().bind(address)
    same(state(peer), CLOSE_WAIT)


def test_urgent_data_is_read_apart_and_ends_a_read():
    client, peer = pair((IPPROTO_TCP, socket.TCP_NODELAY, 1))
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGURG])
    fcntl.fcntl(peer, fcntl.F_SETOWN, os.getpid())
    with fails("EINVAL"):
        peer.recv(1, socket.MSG_OOB)
    client.send(b"ab!", socket.MSG_OOB)
    client.send(b"cd")
    wait_for(peer, PRI)
    same(signal.sigpending(), {signal.SIGURG})
    same((ask(peer, SIOCATMARK), ask(peer, termios.FIONREAD)), (0, 2))
    same(peer.recv(9), b"ab")
    same((ask(peer, SIOCATMARK), peer.recv(1, socket.MSG_OOB)), (1, b"!"))
    same(peer.recv(9), b"cd")
    peer.setsockopt(SOL_SOCKET, socket.SO_OOBINLINE, 1)
    client.send(b"e!", socket.MSG_OOB)
    same([peer.recv(9), peer.recv(9)], [b"e", b"!"])


def test_options_are_checked_stored_and_inherited():
    values = {"NODELAY": 1, "KEEPIDLE": 11, "KEEPINTVL": 12, "KEEPCNT": 13, "USER_TIMEOUT": 14000, "LINGER2": 15}
    _client, peer = pair(*((IPPROTO_TCP, getattr(socket, f"TCP_{n}"), v) for n, v in values.items()))
    same({n: peer.getsockopt(IPPROTO_TCP, getattr(socket, f"TCP_{n}")) for n in values}, values)
    for name, value in ("KEEPIDLE", 0), ("KEEPINTVL", 32768), ("KEEPCNT", 128), ("SYNCNT", 0), ("MAXSEG", 1), ("USER_TIMEOUT", -1):
        with fails("EINVAL"):
            peer.setsockopt(IPPROTO_TCP, getattr(socket, f"TCP_{name}"), value)
    with fails("EINVAL"):
        peer.setsockopt(IPPROTO_TCP, socket.TCP_NODELAY, b"x")
    with fails("ENOPROTOOPT"):
        peer.setsockopt(IPPROTO_TCP, 999, 1)
    with fails("ENOPROTOOPT"):
        peer.getsockopt(IPPROTO_TCP, 999)
    with fails("ENOENT"):
        peer.setsockopt(IPPROTO_TCP, socket.TCP_CONGESTION, b"unknown")
    peer.setsockopt(IPPROTO_TCP, socket.TCP_CONGESTION, b"reno")
    same(peer.getsockopt(IPPROTO_TCP, socket.TCP_CONGESTION, 16).rstrip(b"\0"), b"reno")


@guest_only("tcp(7); hosts change these by sysctl")
def test_options_have_the_defaults_of_linux():
    defaults = {"KEEPIDLE": 7200, "KEEPINTVL": 75, "KEEPCNT": 9, "SYNCNT": 6, "LINGER2": 60, "MAXSEG": 536}
    same({n: socket.socket().getsockopt(IPPROTO_TCP, getattr(socket, f"TCP_{n}")) for n in defaults}, defaults)


def test_tcp_info_counts_bytes():
    client, peer = pair()
    client.send(bytes(100))
    peer.recv(100)
    info = peer.getsockopt(IPPROTO_TCP, socket.TCP_INFO, 232)
    same((len(info), info[0], struct.unpack_from("Q", info, 128)[0]), (232, ESTABLISHED, 100))
