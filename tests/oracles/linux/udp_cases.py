"""UDP, with multicast and broadcast."""

import ctypes
import errno
import os
import select
import socket
import struct
import termios
import time
from socket import AF_INET, AF_INET6, MSG_DONTWAIT, SOCK_DGRAM, SOL_IP, SOL_SOCKET

from kit import fails, guest_only, same, simulated, syscall
from socket_kit import events, int_ioctl, wait_for

SOL_IPV6 = socket.IPPROTO_IPV6
IP_PKTINFO, IP_MTU_DISCOVER, IP_RECVERR, IP_RECVTTL, IP_MULTICAST_ALL = 8, 10, 11, 12, 49
GROUP, GROUP6 = "239.1.2.3", "ff05::1234"


def bound(host="127.0.0.1", port=0, *options):
    sock = socket.socket(AF_INET6 if ":" in host else AF_INET, SOCK_DGRAM)
    for name in options:
        sock.setsockopt(SOL_SOCKET, name, 1)
    sock.bind((host, port))
    return sock


def closed_address():
    """Returns an address that refuses datagrams, and the socket that keeps others from binding it."""
    holder = bound()
    holder.connect(holder.getsockname())
    return holder.getsockname(), holder


def drain(sock):
    out = []
    while events(sock) & select.POLLIN:
        out.append(sock.recv(2000))
    return out


def membership(group=GROUP, interface="0.0.0.0"):
    return socket.inet_aton(group) + socket.inet_aton(interface)


def test_a_datagram_is_truncated_to_the_buffer():
    sock = bound()
    for _ in range(2):
        sock.sendto(b"0123456789", sock.getsockname())
    same(sock.recv_into(bytearray(4), 4, socket.MSG_PEEK | socket.MSG_TRUNC), 10)
    same((int_ioctl(sock, termios.FIONREAD), os.read(sock.fileno(), 0)), (10, b""))
    same(sock.recvmsg(4), (b"0123", [], socket.MSG_TRUNC, sock.getsockname()))
    same(sock.recvmsg(10)[2], 0)


def test_bad_sends_fail():
    sock = bound()
    same(sock.sendto(bytes(65507), sock.getsockname()), 65507)
    for error, call in [
        ("EMSGSIZE", lambda: sock.sendto(bytes(65508), sock.getsockname())),
        ("EMSGSIZE", lambda: sock.sendto(bytes(70000), sock.getsockname())),
        ("EDESTADDRREQ", lambda: sock.send(b"x")),
        ("EINVAL", lambda: sock.sendto(b"x", ("127.0.0.1", 0))),
        ("EOPNOTSUPP", lambda: sock.sendto(b"x", socket.MSG_OOB, sock.getsockname())),
        ("EOPNOTSUPP", sock.listen),
        ("ENOTCONN", lambda: sock.shutdown(socket.SHUT_RD)),
    ]:
        with fails(error):
            call()


def test_a_full_receive_buffer_drops_datagrams():
    receiver, sender = bound(), bound()
    receiver.setsockopt(SOL_SOCKET, socket.SO_RCVBUF, 4096)
    for _ in range(50):
        sender.sendto(bytes(1000), receiver.getsockname())
    time.sleep(0.05)
    assert 3 <= len(drain(receiver)) <= 4


def test_msg_more_and_cork_join_writes():
    sock = bound()
    sock.connect(sock.getsockname())
    sock.send(b"a", socket.MSG_MORE)
    sock.send(b"b")
    sock.setsockopt(socket.SOL_UDP, 1, 1)
    sock.send(b"c")
    sock.send(b"d")
    same(sock.recv(9), b"ab")
    sock.setsockopt(socket.SOL_UDP, 1, 0)
    same(sock.recv(9), b"cd")


def test_connect_filters_senders_until_it_is_undone():
    peer, stranger, sock = bound(), bound(), socket.socket(type=SOCK_DGRAM)
    sock.connect(peer.getsockname())
    same(sock.getsockname()[0], "127.0.0.1")
    stranger.sendto(b"stranger", sock.getsockname())
    peer.sendto(b"peer", sock.getsockname())
    same(sock.recv(9), b"peer")
    syscall(42, sock.fileno(), ctypes.create_string_buffer(16), 16)
    same(sock.getsockname(), ("0.0.0.0", 0))


def test_only_a_connected_socket_hears_of_a_closed_port():
    address, _holder = closed_address()
    sock = bound()
    sock.sendto(b"x", address)
    same(events(sock), select.POLLOUT)
    sock.connect(address)
    for call in lambda: sock.recv(1), lambda: sock.send(b"x"):
        sock.send(b"x")
        wait_for(sock, select.POLLERR)
        with fails("ECONNREFUSED"):
            call()
        same(sock.getsockopt(SOL_SOCKET, socket.SO_ERROR), 0)


def test_the_error_queue_returns_the_refused_datagram():
    address, _holder = closed_address()
    sock = bound()
    sock.setsockopt(SOL_IP, IP_RECVERR, 1)
    sock.sendto(b"refused", address)
    wait_for(sock, select.POLLERR)
    data, [(level, kind, error)], flags, name = sock.recvmsg(99, 99, socket.MSG_ERRQUEUE)
    same((data, level, kind, flags, name), (b"refused", SOL_IP, IP_RECVERR, socket.MSG_ERRQUEUE, address))
    same(struct.unpack_from("IBBB", error), (errno.ECONNREFUSED, 2, 3, 3))
    same(events(sock), select.POLLOUT)
    with fails("EAGAIN"):
        sock.recv(1, socket.MSG_ERRQUEUE)


def test_sharing_a_port_needs_the_option_on_both_sockets():
    plain = bound()
    for name in socket.SO_REUSEADDR, socket.SO_REUSEPORT:
        with fails("EADDRINUSE"):
            bound(*plain.getsockname(), name)
        first = bound()
        first.setsockopt(SOL_SOCKET, name, 1)
        bound(*first.getsockname(), name)
    bound("127.0.0.2", plain.getsockname()[1])
    with fails("EINVAL"):
        plain.bind(("127.0.0.1", 0))


def test_control_messages_describe_the_packet():
    receiver, sender = bound("127.0.0.2"), bound()
    for name in IP_PKTINFO, IP_RECVTTL, socket.IP_RECVTOS:
        receiver.setsockopt(SOL_IP, name, 1)
    ttl, host = (SOL_IP, socket.IP_TTL, struct.pack("i", 7)), socket.inet_aton("127.0.0.2")
    sender.setsockopt(SOL_IP, socket.IP_TOS, 0x20)
    for _ in range(2):
        sender.sendmsg([b"x"], [ttl], 0, receiver.getsockname())
    info = (SOL_IP, IP_PKTINFO, struct.pack("i", 1) + host + host)
    same(receiver.recvmsg(1, 200)[1:3], ([info, ttl, (SOL_IP, socket.IP_TOS, b"\x20")], 0))
    same(receiver.recvmsg(1, socket.CMSG_SPACE(12))[1:3], ([info], socket.MSG_CTRUNC))


@guest_only("ipv6(7), RFC 3542; hosts may lack IPv6")
def test_ipv6_has_control_messages_and_mapped_addresses():
    sock = bound("::")
    port = sock.getsockname()[1]
    for name in socket.IPV6_RECVPKTINFO, socket.IPV6_RECVHOPLIMIT, socket.IPV6_RECVTCLASS:
        sock.setsockopt(SOL_IPV6, name, 1)
    control = [(SOL_IPV6, socket.IPV6_HOPLIMIT, struct.pack("i", 9)), (SOL_IPV6, socket.IPV6_TCLASS, struct.pack("i", 4))]
    sock.sendmsg([b"x"], control, 0, ("::1", port))
    info = (SOL_IPV6, socket.IPV6_PKTINFO, socket.inet_pton(AF_INET6, "::1") + struct.pack("i", 1))
    same(sock.recvmsg(1, 200), (b"x", [info, *control], 0, ("::1", port, 0, 0)))
    bound().sendto(b"y", ("127.0.0.1", port))
    same(sock.recvfrom(1)[1][0], "::ffff:127.0.0.1")


@guest_only("ip(7); it needs a route for multicast")
def test_multicast_follows_membership_and_loop():
    member, bystander, choosy = (bound("", 5000, socket.SO_REUSEADDR) for _ in range(3))
    choosy.setsockopt(SOL_IP, IP_MULTICAST_ALL, 0)
    sender = bound("")
    sender.sendto(b"before", (GROUP, 5000))
    member.setsockopt(SOL_IP, socket.IP_ADD_MEMBERSHIP, membership())
    for error, name, request in [
        ("EADDRINUSE", socket.IP_ADD_MEMBERSHIP, membership()),
        ("EINVAL", socket.IP_ADD_MEMBERSHIP, membership("10.0.0.1")),
        ("ENODEV", socket.IP_ADD_MEMBERSHIP, membership(GROUP, "10.9.9.9")),
        ("EADDRNOTAVAIL", socket.IP_DROP_MEMBERSHIP, membership("239.9.9.9")),
    ]:
        with fails(error):
            member.setsockopt(SOL_IP, name, request)
    sender.sendto(b"joined", (GROUP, 5000))
    sender.setsockopt(SOL_IP, socket.IP_MULTICAST_LOOP, 0)
    sender.sendto(b"no loop", (GROUP, 5000))
    sender.setsockopt(SOL_IP, socket.IP_MULTICAST_LOOP, 1)
    member.setsockopt(SOL_IP, socket.IP_DROP_MEMBERSHIP, membership())
    sender.sendto(b"after", (GROUP, 5000))
    same([drain(each) for each in (member, bystander, choosy)], [[b"joined"], [b"joined"], []])


@guest_only("socket(7); it needs the network 10.0.0.0/8")
def test_broadcast_needs_its_option_and_a_wildcard_receiver():
    wildcard, specific = bound("", 5000, socket.SO_REUSEADDR), bound("10.0.0.1", 5000, socket.SO_REUSEADDR)
    for host in "255.255.255.255", "10.255.255.255":
        with fails("EACCES"):
            bound("").sendto(b"x", (host, 5000))
        bound("", 0, socket.SO_BROADCAST).sendto(b"x", (host, 5000))
        same(wildcard.recvfrom(1, MSG_DONTWAIT)[1][0], "10.0.0.1")
    same(drain(specific), [])


def announce(node):
    four, six = bound("", 5000, socket.SO_BROADCAST), bound("::", 5001)
    four.setsockopt(SOL_IP, socket.IP_ADD_MEMBERSHIP, membership())
    six.setsockopt(SOL_IPV6, socket.IPV6_JOIN_GROUP, socket.inet_pton(AF_INET6, GROUP6) + bytes(4))
    for turn in range(2):
        time.sleep(1)
        for _ in range(3):
            four.sendto(b"m%d" % node, (GROUP, 5000))
            four.sendto(b"b%d" % node, ("255.255.255.255", 5000))
            six.sendto(b"s%d" % node, (GROUP6, 5001))
            four.sendto(b"other group", ("239.9.9.9", 5000))
        time.sleep(1)
        print(turn, node, b" ".join(sorted(set(drain(four) + drain(six)))).decode(), flush=True)


@simulated("ip(7), ipv6(7)")
def test_multicast_and_broadcast_reach_other_nodes_but_not_across_a_partition(simulator):
    timeline = [{"at": "2600ms", "partition": [["node-1"], ["node-2"]]}, {"at": "5s", "wait": True}]
    both = "b1 b2 m1 m2 s1 s2"
    same(sorted(simulator.call(announce, timeline, nodes=2)), [f"0 1 {both}", f"0 2 {both}", "1 1 b1 m1 s1", "1 2 b2 m2 s2"])


def probe_other_node(node):
    if node != 1:
        return
    time.sleep(1)
    sock = bound("")
    sock.connect(("10.0.0.2", 5000))
    sock.setsockopt(SOL_IP, IP_MTU_DISCOVER, 2)
    with fails("EMSGSIZE"):
        sock.send(bytes(1473))
    sock.send(bytes(1472))
    with fails("ECONNREFUSED"):
        sock.recv(1)
    with fails("ENETUNREACH"):
        bound("").sendto(b"x", ("10.0.0.99", 5000))
    print("refused", flush=True)


@simulated("RFC 1122, 4.1.3.1")
def test_another_node_reports_a_closed_port(simulator):
    same(simulator.call(probe_other_node, [{"at": "3s", "wait": True}], nodes=2), ["refused"])
