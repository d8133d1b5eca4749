"""Helpers for the cases about sockets."""

import ctypes
import fcntl
import select
import struct

from kit import syscall

SENDMMSG, RECVMMSG = 307, 299


def events(sock):
    poller = select.poll()
    poller.register(sock, select.POLLIN | select.POLLOUT | select.POLLRDHUP)
    return dict(poller.poll(0)).get(sock.fileno(), 0)


def wait_for(sock, event):
    poller = select.poll()
    poller.register(sock, event)
    assert poller.poll(20_000)


def int_ioctl(sock, request):
    return struct.unpack("i", fcntl.ioctl(sock, request, bytes(4)))[0]


def timeval(seconds):
    return struct.pack("ll", int(seconds), round(seconds % 1 * 1e6))


def transfer_messages(call, sock, contents, flags=0, timeout=None):
    """Calls sendmmsg or recvmmsg with one buffer for each message. Returns the transferred bytes."""
    buffers = [ctypes.create_string_buffer(each, len(each)) for each in contents]
    vectors = [(ctypes.c_size_t * 2)(ctypes.addressof(each), len(each)) for each in buffers]
    headers = (ctypes.c_size_t * 8 * len(contents))()
    for header, vector in zip(headers, vectors, strict=True):
        header[2], header[3] = ctypes.addressof(vector), 1
    count = syscall(call, sock.fileno(), headers, len(contents), flags, timeout)
    return [buffers[n].raw[: headers[n][7]] for n in range(count)]
