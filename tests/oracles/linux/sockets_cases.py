"""What all sockets share: creation, options, argument checks, interfaces and /proc/net."""

import ctypes
import errno
import fcntl
import os
import resource
import signal
import socket
import struct
import threading
import time
from pathlib import Path
from socket import AF_INET, AF_INET6, AF_UNIX, SOCK_DGRAM, SOCK_STREAM, SOL_IP, SOL_SOCKET

from kit import fails, guest_only, libc, same, syscall
from socket_kit import RECVMMSG, SENDMMSG, timeval, transfer_messages

SOCKET, CONNECT, SENDTO, RECVFROM, SHUTDOWN, BIND, LISTEN, GETSOCKNAME = 41, 42, 44, 45, 48, 49, 50, 51
SOCKETPAIR, SETSOCKOPT, GETSOCKOPT, ACCEPT4 = 53, 54, 55, 288
SOL_IPV6 = socket.IPPROTO_IPV6
MSG_WAITFORONE = 0x10000


def test_socket_checks_family_type_and_protocol():
    for error, arguments in [
        ("EAFNOSUPPORT", (200, SOCK_STREAM, 0)),
        ("EINVAL", (AF_INET, SOCK_STREAM | 0x100, 0)),
        ("EINVAL", (AF_INET, 12, 0)),
        ("EINVAL", (AF_INET, SOCK_STREAM, -1)),
        ("EPROTONOSUPPORT", (AF_INET, SOCK_STREAM, 200)),
        ("EPROTONOSUPPORT", (AF_INET, SOCK_STREAM, socket.IPPROTO_UDP)),
        ("EPROTONOSUPPORT", (AF_INET, SOCK_DGRAM, socket.IPPROTO_TCP)),
        ("EPROTONOSUPPORT", (AF_UNIX, SOCK_STREAM, 6)),
        ("ESOCKTNOSUPPORT", (AF_UNIX, socket.SOCK_RDM, 0)),
        ("EPERM", (AF_INET, socket.SOCK_RAW, socket.IPPROTO_UDP)),
    ]:
        with fails(error):
            syscall(SOCKET, *arguments)
    with fails("EOPNOTSUPP"):
        socket.socketpair(AF_INET)
    with fails("EFAULT"):
        syscall(SOCKETPAIR, AF_UNIX, SOCK_STREAM, 0, 8)


@guest_only("socket(2), for a kernel without SCTP")
def test_sctp_is_not_supported():
    with fails("EPROTONOSUPPORT"):
        socket.socket(AF_INET, SOCK_STREAM, 132)


def test_a_socket_reports_its_kind_and_flags():
    for kind in (AF_INET, SOCK_STREAM, 6), (AF_INET, SOCK_DGRAM, 17), (AF_UNIX, socket.SOCK_SEQPACKET, 0):
        fd = syscall(SOCKET, kind[0], kind[1] | socket.SOCK_NONBLOCK | socket.SOCK_CLOEXEC, 0)
        same(fcntl.fcntl(fd, fcntl.F_GETFL), os.O_RDWR | os.O_NONBLOCK)
        assert not os.get_inheritable(fd)
        same(os.readlink(f"/proc/self/fd/{fd}"), f"socket:[{os.fstat(fd).st_ino}]")
        sock = socket.socket(fileno=fd)
        same((sock.family, sock.type, sock.proto), kind)


def test_socket_calls_need_a_socket():
    reader, _ = os.pipe()
    for call in CONNECT, SHUTDOWN, BIND, LISTEN, GETSOCKNAME, SETSOCKOPT, ACCEPT4, SENDTO, RECVFROM:
        for error, fd in ("ENOTSOCK", reader), ("EBADF", 999):
            with fails(error):
                syscall(call, fd, 0, 0, 0, 0, 0)


def test_addresses_are_checked_and_truncated():
    sock = socket.socket()
    address = struct.pack("H2x4B8x", AF_INET, 127, 0, 0, 1)
    for error, pointer, length in ("EINVAL", address, 15), ("EINVAL", address, 129), ("EFAULT", 8, 16):
        with fails(error):
            syscall(BIND, sock.fileno(), pointer, length)
    with fails("EAFNOSUPPORT"):
        syscall(BIND, sock.fileno(), b"\x01" + address[1:], 16)
    syscall(BIND, sock.fileno(), address, 16)
    name, length = ctypes.create_string_buffer(b"........", 8), ctypes.c_int(2)
    syscall(GETSOCKNAME, sock.fileno(), name, ctypes.byref(length))
    same((name.raw, length.value), (b"\x02\0......", 16))
    with fails("EINVAL"):
        syscall(GETSOCKNAME, sock.fileno(), name, ctypes.byref(ctypes.c_int(-1)))
    with fails("EFAULT"):
        syscall(GETSOCKNAME, sock.fileno(), name, 0)
    with fails("ENOTCONN"):
        sock.getpeername()


def test_buffer_sizes_are_doubled_and_bounded():
    sock = socket.socket(type=SOCK_DGRAM)
    for name, least in (socket.SO_SNDBUF, 4608), (socket.SO_RCVBUF, 2304):
        sock.setsockopt(SOL_SOCKET, name, 10_000)
        same(sock.getsockopt(SOL_SOCKET, name), 20_000)
        sock.setsockopt(SOL_SOCKET, name, 1)
        same(sock.getsockopt(SOL_SOCKET, name), least)


def test_options_keep_their_values():
    sock = socket.socket(type=SOCK_DGRAM)
    for level, name, default, given, stored in [
        (SOL_SOCKET, socket.SO_REUSEADDR, 0, 7, 1),
        (SOL_SOCKET, socket.SO_KEEPALIVE, 0, -1, 1),
        (SOL_SOCKET, socket.SO_RCVLOWAT, 1, 0, 1),
        (SOL_SOCKET, socket.SO_PRIORITY, 0, 6, 6),
        (SOL_IP, socket.IP_TOS, 0, 0x110, 0x10),
        (SOL_IP, socket.IP_MULTICAST_TTL, 1, 9, 9),
        (SOL_IP, socket.IP_MULTICAST_LOOP, 1, 0, 0),
        (SOL_IP, 15, 0, 1, 1),  # IP_FREEBIND
    ]:
        same(sock.getsockopt(level, name), default)
        sock.setsockopt(level, name, given)
        same(sock.getsockopt(level, name), stored)
    for name, value in (socket.SO_LINGER, struct.pack("ii", 1, 5)), (socket.SO_SNDTIMEO, timeval(2.2)):
        sock.setsockopt(SOL_SOCKET, name, value)
        same(sock.getsockopt(SOL_SOCKET, name, 64), value)
    sock.setsockopt(SOL_IP, socket.IP_TTL, b"\x07")
    same(sock.getsockopt(SOL_IP, socket.IP_TTL, 2), b"\x07")


def test_bad_options_are_rejected():
    sock = socket.socket(type=SOCK_DGRAM)
    for error, level, name, value in [
        ("ENOPROTOOPT", SOL_SOCKET, 999, 1),
        ("ENOPROTOOPT", SOL_SOCKET, socket.SO_TYPE, 1),
        ("ENOPROTOOPT", SOL_SOCKET, socket.SO_SNDLOWAT, 1),
        ("ENOPROTOOPT", SOL_IP, 999, 1),
        ("ENOPROTOOPT", SOL_IPV6, socket.IPV6_V6ONLY, 1),
        ("ENOPROTOOPT", socket.SOL_TCP, socket.TCP_NODELAY, 1),
        ("EINVAL", SOL_SOCKET, socket.SO_REUSEADDR, b"\1"),
        ("EINVAL", SOL_SOCKET, socket.SO_LINGER, 1),
        ("EINVAL", SOL_IP, socket.IP_TTL, 0),
        ("EINVAL", SOL_IP, socket.IP_TTL, 256),
        ("EDOM", SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 0, 1_000_000)),
        ("EPERM", SOL_SOCKET, socket.SO_PRIORITY, 7),
        ("ENODEV", SOL_SOCKET, socket.SO_BINDTODEVICE, b"missing0"),
    ]:
        with fails(error):
            sock.setsockopt(level, name, value)
    with fails("ENOPROTOOPT"):
        sock.getsockopt(SOL_SOCKET, 999)
    with fails("EFAULT"):
        syscall(SETSOCKOPT, sock.fileno(), SOL_SOCKET, socket.SO_REUSEADDR, 8, 4)
    with fails("EFAULT"):
        syscall(GETSOCKOPT, sock.fileno(), SOL_SOCKET, socket.SO_TYPE, 8, ctypes.byref(ctypes.c_int(4)))
    with fails("EOPNOTSUPP"):
        socket.socket(AF_UNIX).setsockopt(socket.SOL_TCP, socket.TCP_NODELAY, 1)


def test_accept_obeys_the_receive_timeout():
    listener = socket.create_server(("127.0.0.1", 0))
    listener.setsockopt(SOL_SOCKET, socket.SO_RCVTIMEO, timeval(0.06))
    began = time.monotonic()
    with fails("EAGAIN"):
        listener.accept()
    assert time.monotonic() - began >= 0.04


def test_a_call_with_a_timeout_is_not_restarted():
    one, _other = socket.socketpair()
    one.setsockopt(SOL_SOCKET, socket.SO_RCVTIMEO, timeval(60))
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.siginterrupt(signal.SIGALRM, False)
    signal.setitimer(signal.ITIMER_REAL, 0.02, 0.02)
    same(libc.recv(one.fileno(), ctypes.create_string_buffer(1), 1, 0), -1)
    same(ctypes.get_errno(), errno.EINTR)


def test_accept_at_the_descriptor_limit_keeps_the_connection():
    listener = socket.create_server(("127.0.0.1", 0))
    client = socket.create_connection(listener.getsockname())
    spare = os.dup(1)
    resource.setrlimit(resource.RLIMIT_NOFILE, (spare + 1, spare + 1))
    with fails("EMFILE"):
        listener.accept()
    os.close(spare)
    with fails("EMFILE"):
        socket.socketpair()
    with fails("EINVAL"):
        syscall(ACCEPT4, listener.fileno(), 0, 0, 1)
    same(listener.accept()[1], client.getsockname())


def test_several_messages_move_in_one_call():
    one, other = socket.socketpair(type=SOCK_DGRAM)
    same(transfer_messages(SENDMMSG, one, [b"a", b"bc", b"def"]), [b"a", b"bc", b"def"])
    same(transfer_messages(RECVMMSG, other, [bytes(9)] * 2, timeout=bytes(16)), [b"a"])
    same(transfer_messages(RECVMMSG, other, [bytes(9)] * 5, MSG_WAITFORONE), [b"bc", b"def"])
    one.send(b"early")
    threading.Timer(0.02, one.send, [b"late"]).start()
    same(transfer_messages(RECVMMSG, other, [bytes(9)] * 2), [b"early", b"late"])
    with fails("EAGAIN"):
        transfer_messages(RECVMMSG, other, [bytes(9)], socket.MSG_DONTWAIT)
    with fails("EMSGSIZE"):
        one.sendmsg([b""] * 1025)


def test_interfaces_answer_ioctls_and_netlink():
    same(socket.if_nameindex()[0], (1, "lo"))
    same((socket.if_nametoindex("lo"), socket.if_indextoname(1)), (1, "lo"))
    sock = socket.socket()
    get_address, set_mtu = 0x8915, 0x8922
    same(fcntl.ioctl(sock, get_address, b"lo".ljust(40, b"\0"))[20:24], b"\x7f\0\0\1")
    for error, request, name in ("ENODEV", get_address, b"missing0"), ("EPERM", set_mtu, b"lo"), ("ENOTTY", 0x7777, b"lo"):
        with fails(error):
            fcntl.ioctl(sock, request, name.ljust(40, b"\0"))


@guest_only("rtnetlink(7)")
def test_netlink_finds_routes_and_rejects_changes():
    sock = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW)
    new_route, get_route = 24, 26

    def ask(kind, host):
        body = struct.pack("B11xHH", AF_INET, 8, 1) + socket.inet_aton(host)
        sock.send(struct.pack("IHHII", 16 + len(body), kind, 1, 7, 0) + body)
        return struct.unpack_from("4xH2xI4xi", sock.recv(999))

    same(ask(get_route, "10.0.0.1")[:2], (new_route, 7))
    same(ask(get_route, "10.0.0.99"), (2, 7, -errno.ENETUNREACH))
    same(ask(new_route, "10.0.0.1"), (2, 7, -errno.EPERM))


def test_proc_net_lists_sockets():
    def row(name, column, sock):
        rows = [line.split() for line in Path("/proc/net", name).read_text(errors="replace").splitlines()]
        return next(each for each in rows if each[column : column + 1] == [str(os.fstat(sock.fileno()).st_ino)])

    tcp, udp, unix = socket.create_server(("127.0.0.1", 0)), socket.socket(type=SOCK_DGRAM), socket.socket(AF_UNIX)
    udp.bind(("127.0.0.1", 0))
    unix.bind("name")
    unix.listen()
    same(row("tcp", 9, tcp)[1:4], [f"0100007F:{tcp.getsockname()[1]:04X}", "00000000:0000", "0A"])
    same(row("udp", 9, udp)[1:4], [f"0100007F:{udp.getsockname()[1]:04X}", "00000000:0000", "07"])
    listed = row("unix", 6, unix)
    same(listed[3:6] + listed[7:], ["00010000", "0001", "01", "name"])
    for name in "dev", "route", "snmp", "netstat", "sockstat":
        assert Path("/proc/net", name).read_text()


@guest_only("ipv6(7); hosts may lack IPv6")
def test_an_ipv6_wildcard_takes_ipv4_unless_it_is_v6_only():
    for v6_only in 0, 1:
        six, four = socket.socket(AF_INET6), socket.socket()
        six.setsockopt(SOL_IPV6, socket.IPV6_V6ONLY, v6_only)
        six.bind(("::", 0))
        with fails("EINVAL"):
            six.setsockopt(SOL_IPV6, socket.IPV6_V6ONLY, 0)
        if v6_only:
            four.bind(("", six.getsockname()[1]))
        else:
            with fails("EADDRINUSE"):
                four.bind(("", six.getsockname()[1]))


SO_LOCK_FILTER, SO_BUSY_POLL, SO_MAX_PACING_RATE, SO_PREFER_BUSY_POLL, SO_BUF_LOCK = 44, 46, 47, 69, 72
IP_PASSSEC, IP_MINTTL, IP_RECVFRAGSIZE, IPV6_MINHOPCOUNT = 18, 21, 25, 73
TCP_SAVE_SYN, TCP_SAVED_SYN, TCP_FASTOPEN_CONNECT = 27, 28, 30


def test_options_for_tuning_are_checked_and_read_back():
    for level, name, default, good, bad in (
        (SOL_SOCKET, SO_MAX_PACING_RATE, -1, 1000, None),
        (SOL_SOCKET, SO_BUSY_POLL, 0, 0, -1),  # before Linux 6.4, raising it needs a privilege
        (SOL_SOCKET, SO_PREFER_BUSY_POLL, 0, 0, None),
        (SOL_SOCKET, SO_LOCK_FILTER, 0, 1, None),
        (SOL_SOCKET, SO_BUF_LOCK, 0, 3, 4),
        (SOL_IP, IP_MINTTL, 0, 255, 256),
        (SOL_IP, IP_PASSSEC, 0, 1, None),
        (SOL_IP, IP_RECVFRAGSIZE, 0, None, 1),
        (SOL_IPV6, IPV6_MINHOPCOUNT, 0, 255, -1),
        (SOL_IPV6, socket.IPV6_RECVHOPOPTS, 0, 1, None),
        (socket.SOL_TCP, TCP_SAVE_SYN, 0, 2, 3),
        (socket.SOL_TCP, TCP_FASTOPEN_CONNECT, 0, 1, 2),
    ):
        sock = socket.socket(AF_INET6)
        same((name, sock.getsockopt(level, name)), (name, default))
        if good is not None:
            sock.setsockopt(level, name, good)
            same((name, sock.getsockopt(level, name)), (name, good))
        if bad is not None:
            with fails("EINVAL"):
                sock.setsockopt(level, name, bad)
    same(sock.getsockopt(SOL_SOCKET, SO_MAX_PACING_RATE, 8), b"\xff" * 8)


def test_a_listener_saves_the_syn_for_one_reading():
    listener = socket.create_server(("127.0.0.1", 0))
    listener.setsockopt(socket.SOL_TCP, TCP_SAVE_SYN, 1)
    client = socket.create_connection(listener.getsockname())
    server = listener.accept()[0]
    with fails("EINVAL"):
        server.getsockopt(socket.SOL_TCP, TCP_SAVED_SYN, 20)
    syn = server.getsockopt(socket.SOL_TCP, TCP_SAVED_SYN, 200)
    same((syn[0], syn[8], syn[9], syn[33] & 0x3F), (0x45, 64, socket.IPPROTO_TCP, 2))
    same(struct.unpack_from("!HH", syn, 20), (client.getsockname()[1], listener.getsockname()[1]))
    same(server.getsockopt(socket.SOL_TCP, TCP_SAVED_SYN, 200), b"")


def test_a_minimal_ttl_keeps_out_senders_with_a_lower_one():
    listener = socket.create_server(("127.0.0.1", 0))
    listener.setsockopt(SOL_IP, IP_MINTTL, 255)
    near, far = socket.socket(), socket.socket()
    far.settimeout(0.05)
    same(far.connect_ex(listener.getsockname()), errno.EAGAIN)
    near.setsockopt(SOL_IP, socket.IP_TTL, 255)
    near.connect(listener.getsockname())
    near.send(b"a")
    same(listener.accept()[0].recv(1), b"a")


def test_fast_open_without_a_cookie_connects_as_usual():
    listener = socket.create_server(("127.0.0.1", 0))
    by_option, by_flag = socket.socket(), socket.socket()
    by_option.setsockopt(socket.SOL_TCP, TCP_FASTOPEN_CONNECT, 1)
    by_option.connect(listener.getsockname())
    by_option.send(b"a")
    same(by_flag.sendto(b"b", socket.MSG_FASTOPEN, listener.getsockname()), 1)
    same([listener.accept()[0].recv(1) for _ in range(2)], [b"a", b"b"])
    with fails("EINVAL"):
        by_option.setsockopt(socket.SOL_TCP, TCP_FASTOPEN_CONNECT, 1)
    with fails("EISCONN"):
        by_flag.sendto(b"b", socket.MSG_FASTOPEN, listener.getsockname())


@guest_only("tc-fq(8); on a host it would assert on real time")
def test_tcp_keeps_to_its_pacing_rate():
    listener = socket.create_server(("127.0.0.1", 0))
    client = socket.socket()
    client.setsockopt(socket.SOL_TCP, socket.TCP_MAXSEG, 1012)
    client.setsockopt(SOL_SOCKET, SO_MAX_PACING_RATE, 2000)
    client.connect(listener.getsockname())
    start = time.monotonic()
    client.sendall(bytes(30_000))
    client.close()
    same(len(listener.accept()[0].recv(40_000, socket.MSG_WAITALL)), 30_000)
    assert 9 < time.monotonic() - start < 12, time.monotonic() - start
