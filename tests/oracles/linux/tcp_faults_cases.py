"""TCP between two nodes under faults. Node 1 listens, and node 2 connects after one second."""

import errno
import select
import socket
import struct
import threading
import time
from socket import IPPROTO_TCP, SOL_SOCKET

from kit import same, simulated

SERVER = "10.0.0.1", 7000
START_OF_RUN = 1704067200
kept = []


def now():
    return time.time() - START_OF_RUN


def until(seconds):
    time.sleep(max(0, seconds - now()))


def connections(node, count=1):
    """Each node's ends of `count` connections, which stay open after the caller returns."""
    if node == 1:
        server = socket.create_server(SERVER)
        ends = sorted((server.accept()[0] for _ in range(count)), key=lambda each: each.recv(1))
        kept.append(server)
    else:
        until(1)
        ends = [socket.create_connection(SERVER) for _ in range(count)]
        for number, each in enumerate(ends):
            each.send(bytes([number]))
    kept.extend(ends)
    return ends


def report(name, call):
    """Prints the result or the errno of a call, and when it ended."""
    try:
        result = call()
    except OSError as error:
        result = errno.errorcode.get(error.errno, "silence")
    print(name, result.decode() if isinstance(result, bytes) else result, f"{now():.2f}")


def run(simulator, function, seconds, *faults, **fields):
    """Returns the reports as {name: (result, time)}."""
    lines = simulator.call(function, [*faults, {"at": f"{seconds}s", "wait": True}], nodes=2, **fields)
    return {name: (result, float(at)) for name, result, at in (line.split(" ") for line in lines)}


def ended(reported, result, earliest, latest):
    assert reported[0] == result and earliest <= reported[1] <= latest, reported


def partition(seconds, at="2s"):
    return {"at": at, "partition": [["node-1"], ["node-2"]], "for": f"{seconds}s"}


def count_bytes(sock, silence):
    sock.settimeout(silence)
    total = 0
    try:
        while data := sock.recv(1 << 20):
            total += len(data)
    except TimeoutError:
        pass
    return total


def retransmissions(sock):
    return struct.unpack_from("I", sock.getsockopt(IPPROTO_TCP, socket.TCP_INFO, 104), 100)[0]


def use_connections_in_a_partition(node):
    busy, idle, closed = connections(node, 3)
    if node == 1:
        report("busy", lambda: busy.recv(9))
        report("idle", lambda: idle.recv(9))
        report("closed", lambda: closed.recv(9, socket.MSG_WAITALL))
        return
    until(3)
    busy.send(b"early")
    closed.send(b"last")
    closed.close()
    until(22.1)
    report("new", lambda: kept.append(socket.create_connection(SERVER)))
    until(40)
    idle.send(b"late")


@simulated("RFC 6298, section 5")
def test_connections_and_a_close_survive_a_partition_and_do_not_delay_each_other(simulator):
    got = run(simulator, use_connections_in_a_partition, 45, partition(20))
    ended(got["busy"], "early", 28, 31)
    ended(got["idle"], "late", 40, 40.1)
    ended(got["closed"], "last", 40, 40.1)
    ended(got["new"], "None", 22.1, 22.15)


def wait_for_timeouts(node):
    default, limited, probing, orphan = connections(node, 4)
    if node == 1:
        orphan.settimeout(1500)
        report("orphan", lambda: orphan.recv(1))
        return
    limited.setsockopt(IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 2000)
    for option in socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL, socket.TCP_KEEPCNT:
        probing.setsockopt(IPPROTO_TCP, option, 2)
    probing.setsockopt(SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    until(3)
    for each in default, limited, orphan:
        each.send(b"x")
    orphan.close()
    report("limited", lambda: limited.recv(1))
    report("probing", lambda: probing.recv(1))
    report("default", lambda: default.recv(1))


@simulated("tcp(7); TCP_USER_TIMEOUT and keepalive took 2.46 s and 6.03 s on Linux")
def test_a_long_partition_ends_connections_after_their_timeouts(simulator):
    got = run(simulator, wait_for_timeouts, 1600, partition(1200))
    ended(got["limited"], "ETIMEDOUT", 5.35, 5.5)
    ended(got["probing"], "ETIMEDOUT", 7, 7.1)
    ended(got["default"], "ETIMEDOUT", 927, 1048)
    ended(got["orphan"], "silence", 1500, 1502)


def outlive_the_server(node):
    if node == 1 and now() > 2:
        return
    (sock,) = connections(node)
    if node == 1:
        return
    sock.settimeout(60)
    report("waiting", lambda: sock.recv(1) or "end")
    report("connect", lambda: socket.create_connection(SERVER))
    sock.send(b"x")
    select.select([sock], [], [])
    time.sleep(0.1)
    report("after", lambda: sock.send(b"x"))


@simulated("RFC 9293, 3.5.1")
def test_a_power_failure_leaves_a_half_open_connection(simulator):
    got = run(simulator, outlive_the_server, 70, {"at": "2s", "crash": "node-1", "for": "2s"})
    ended(got["waiting"], "silence", 61, 61.1)
    ended(got["after"], "ECONNRESET", 61, 61.3)


@simulated("close(2), _exit(2)")
def test_the_kernel_closes_and_refuses_for_a_killed_process(simulator):
    got = run(simulator, outlive_the_server, 5, {"at": "2s", "crash": {"target": "node-1", "of": "process"}})
    ended(got["waiting"], "end", 2, 2.05)
    ended(got["connect"], "ECONNREFUSED", 2, 2.05)
    ended(got["after"], "EPIPE", 2, 2.3)


def send_a_megabyte(node):
    (sock,) = connections(node)
    if node == 1:
        report("received", lambda: count_bytes(sock, 10))
        return
    until(2)
    sock.sendall(bytes(1_000_000))


@simulated("RFC 9293, 3.7")
def test_a_partition_can_split_a_write(simulator):
    got = run(simulator, send_a_megabyte, 20, partition(30, at="2004ms"))
    assert 0 < int(got["received"][0]) < 1_000_000, got


@simulated("10 kB/s for one second")
def test_a_machine_without_power_sends_nothing(simulator):
    faults = {"at": "1500ms", "bandwidth": {"rate": "10kB"}}, {"at": "3s", "crash": "node-2"}
    total, at = run(simulator, send_a_megabyte, 30, *faults)["received"]
    assert 0 < int(total) <= 10_000 and at < 13.1, (total, at)


def transfer_random_bytes(node):
    import hashlib
    import random

    (sock,) = connections(node)
    data = random.Random(1).randbytes(500_000)
    if node == 2:
        for _ in range(4):
            sock.sendall(data)
            sock.recv(1)
        report("resent", lambda: retransmissions(sock))
        sock.close()
        return
    digest, total, reads = hashlib.sha256(), 0, 0
    while piece := sock.recv(len(data)):
        digest.update(piece)
        total, reads = total + len(piece), reads + 1
        if total % len(data) == 0:
            sock.send(b"k")
    report("intact", lambda: digest.digest() == hashlib.sha256(data * 4).digest())
    report("reads", lambda: reads)


@simulated("measured on Linux with an MTU of 1500")
def test_a_large_write_arrives_in_pieces_and_a_healthy_network_needs_few_retransmissions(simulator):
    got = run(simulator, transfer_random_bytes, 3)
    ended(got["intact"], "True", 1, 1.3)
    assert int(got["reads"][0]) > 4 and int(got["resent"][0]) <= 5, got


@simulated("RFC 9293, 2.2")
def test_a_stream_survives_loss_duplication_reordering_and_corruption(simulator):
    faults = [{"at": "0s", name: {"share": "3%"}} for name in ("loss", "duplicate", "reorder", "corrupt")]
    got = run(simulator, transfer_random_bytes, 60, *faults)
    ended(got["intact"], "True", 1, 30)
    assert 40 <= int(got["resent"][0]) <= 300, got


@simulated("RFC 2923, 2.1")
def test_full_segments_pass_an_mtu_of_1500_and_stall_below_it(simulator):
    got = run(simulator, transfer_random_bytes, 12, {"at": "0s", "mtu": "1000B", "for": "5s"}, network={"mtu": "1500B"})
    ended(got["intact"], "True", 5, 12)


def race_two_connections(node):
    first, second = connections(node, 2)
    overtaken = 0
    for _ in range(100):
        if node == 2:
            first.send(b"1")
            second.send(b"2")
            second.recv(1)
        else:
            second.recv(1)
            overtaken += not select.select([first], [], [], 0.1)[0]
            first.recv(1)
            second.send(b"k")
    report(f"overtaken-{node}", lambda: overtaken)


@simulated("RFC 9293, 3.4.1")
def test_a_loss_delays_only_its_own_connection(simulator):
    got = run(simulator, race_two_connections, 200, {"at": "0s", "loss": {"share": "10%"}})
    assert int(got["overtaken-1"][0]) > 0, got


def overflow_the_backlog(node):
    if node == 1:
        kept.append(socket.create_server(SERVER, backlog=2))
        return
    for number in range(4):
        until(1 + number)
        report(number, lambda: kept.append(socket.create_connection(SERVER, 5)))


@simulated("listen(2); measured on Linux")
def test_a_full_backlog_drops_connections_from_other_nodes(simulator):
    got = run(simulator, overflow_the_backlog, 10)
    same([got[number][0] for number in "0123"], ["None", "None", "None", "silence"])


def wait_for_a_reset(node):
    (sock,) = connections(node)
    if node == 1:
        threading.Thread(target=lambda: kept[0].accept()[0].send(b"again")).start()
    report(f"node-{node}", lambda: sock.recv(1))
    if node == 2:
        time.sleep(0.1)
        report("new", lambda: socket.create_connection(SERVER).recv(9))


@simulated("RFC 9293, 3.5.3")
def test_a_reset_fault_ends_connections_at_both_ends(simulator):
    got = run(simulator, wait_for_a_reset, 3, {"at": "2s", "reset-connections": "node-1"})
    ended(got["node-1"], "ECONNRESET", 2, 2.01)
    ended(got["node-2"], "ECONNRESET", 2, 2.01)
    ended(got["new"], "again", 2.1, 2.2)


@simulated("the manual, network.stream")
def test_stream_settings_get_a_warning(simulator):
    import subprocess

    simulator.run("sleep 1d", [{"at": "1s", "wait": True}], network={"stream": {"rto-min": "1s"}})
    command = [simulator.rejoin, "validate", simulator.directory / "scenario.yaml"]
    assert "programs have the TCP" in subprocess.run(command, capture_output=True, text=True, check=True).stdout


def serve_a_large_reply(_node):
    server = socket.socket()
    server.setsockopt(SOL_SOCKET, socket.SO_RCVBUF, 4096)
    server.bind(("", 80))
    server.listen()
    with server.accept()[0] as client:
        request = b""
        while not request.partition(b"\r\n\r\n")[2]:
            request += client.recv(1 << 16)
        client.sendall(b"HTTP/1.0 200 OK\r\n\r\n" + bytes(500_000))
    print(len(request) > 20_000)


@simulated("RFC 9112, 6.3")
def test_a_client_of_the_simulator_exchanges_more_than_a_window(simulator):
    timeline = [{"at": "1s", "write": "a", "expect": "ok"}]
    same(simulator.call(serve_a_large_reply, timeline, system={"write": "PUT :80/{key}?" + "x" * 20_000 + " {value}"}), ["True"])
