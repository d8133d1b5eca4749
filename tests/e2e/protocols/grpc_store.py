"""A correct in-memory store with the gRPC service of kv.proto. Some keys make Put misbehave:

    status-N        answers with the gRPC status N, and does not apply the write
    applied-N       applies the write, and answers with the status N
    timeout         applies the write, and never answers
    cut             applies the write, and closes the connection
    garbage         applies the write, and sends bytes that are not a frame
    refused-stream  resets the stream with REFUSED_STREAM, and does not apply the write

Get and Delete treat these keys like any other, so that a test can see whether the write was applied.
After the prefix `get-`, as in `get-status-14`, the same names make Get misbehave instead.
"""

import argparse
import socket
import ssl
import threading

import h2.config
import h2.connection
import h2.errors
import h2.events
import h2.exceptions
from google.protobuf import descriptor_pb2, message_factory

NOT_FOUND, UNIMPLEMENTED = 5, 12
REFLECTION = "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo"
METHODS = {"Put": ("PutRequest", "Empty"), "Get": ("KeyRequest", "GetReply"), "Delete": ("KeyRequest", "Empty")}


def proto_file(package, **messages):
    """Fields are bytes, except `version`, and are numbered from 1."""
    file = descriptor_pb2.FileDescriptorProto(name=f"{package}.proto", package=package, syntax="proto3")
    for name, fields in messages.items():
        message = file.message_type.add(name=name)
        for number, field in enumerate(fields.split(), 1):
            kind = "TYPE_INT64" if field == "version" else "TYPE_BYTES"
            message.field.add(name=field, number=number, type=kind, label="LABEL_OPTIONAL")
    return file


KV = proto_file("kv", PutRequest="key value", KeyRequest="key", GetReply="value version", Empty="")
KV.service.add(name="Store")
for method, (takes, returns) in METHODS.items():
    KV.service[0].method.add(name=method, input_type=f".kv.{takes}", output_type=f".kv.{returns}")
# A nested message is encoded like bytes, so this one type can stand for all messages of reflection.
TYPES = message_factory.GetMessages([KV, proto_file("raw", Raw="f1 f2 f3 f4 f5 f6 f7")])
store, lock = {}, threading.Lock()


def raw(**fields):
    return TYPES["raw.Raw"](**fields).SerializeToString()


def handle(path, message):
    """Returns a status or the name of a misbehaviour, and the reply."""
    if path == REFLECTION and not options.no_reflection:
        request = TYPES["raw.Raw"].FromString(message)
        if request.f3 or request.f4:  # file_by_filename, file_containing_symbol
            return 0, raw(f4=raw(f1=KV.SerializeToString()))
        return 0, raw(f6=raw(f1=raw(f1=b"kv.Store")))
    name = path.removeprefix("/kv.Store/")
    if name not in METHODS:
        return UNIMPLEMENTED, b""
    request = TYPES[f"kv.{METHODS[name][0]}"].FromString(message)
    key = request.key.decode("latin-1")
    trick = key if name == "Put" else key[4:] if name == "Get" and key.startswith("get-") else ""
    word, _, number = trick.partition("-")
    if word == "status" and number.isdigit():
        return int(number), b""
    if trick == "refused-stream":
        return trick, b""
    status, reply = 0, b""
    with lock:
        value, version = store.get(key, (None, 0))
        if name != "Get":
            store[key] = (request.value if name == "Put" else None, version + 1)
        elif value is None:
            status = NOT_FOUND
        else:
            reply = TYPES["kv.GetReply"](value=value, version=version).SerializeToString()
    if word == "applied" and number.isdigit():
        return int(number), reply
    return trick if trick in ("timeout", "cut", "garbage") else status, reply


def serve(sock):
    http = h2.connection.H2Connection(h2.config.H2Configuration(client_side=False, header_encoding="latin-1"))
    http.initiate_connection()
    paths, bodies, unsent = {}, {}, {}
    while data := sock.recv(65536):
        for event in http.receive_data(data):
            stream = getattr(event, "stream_id", 0)
            if isinstance(event, h2.events.RequestReceived):
                paths[stream], bodies[stream] = dict(event.headers)[":path"], b""
            elif isinstance(event, h2.events.DataReceived):
                bodies[stream] += event.data
                http.acknowledge_received_data(event.flow_controlled_length, stream)
            elif isinstance(event, h2.events.StreamEnded):
                outcome, reply = handle(paths.pop(stream), bodies.pop(stream)[5:])
                headers = [(":status", "200"), ("content-type", "application/grpc")]
                if outcome == "cut":
                    return
                if outcome == "garbage":
                    sock.sendall(http.data_to_send() + b"\xff" * 32)
                elif outcome == "refused-stream":
                    http.reset_stream(stream, h2.errors.ErrorCodes.REFUSED_STREAM)
                elif outcome == 0:
                    http.send_headers(stream, headers)
                    unsent[stream] = b"\0" + len(reply).to_bytes(4, "big") + reply
                elif outcome != "timeout":
                    headers += [("grpc-status", str(outcome)), ("grpc-message", f"status%20{outcome}")]
                    http.send_headers(stream, headers, end_stream=True)
        for stream, body in list(unsent.items()):
            while body and (size := min(http.local_flow_control_window(stream), 16384)):
                http.send_data(stream, body[:size])
                body = unsent[stream] = body[size:]
            if not body:
                del unsent[stream]
                http.send_headers(stream, [("grpc-status", "0")], end_stream=True)
        sock.sendall(http.data_to_send())


def connected(sock):
    try:
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with tls.wrap_socket(sock, server_side=True) if options.tls else sock as ready:
            serve(ready)
    except (OSError, h2.exceptions.H2Error):
        sock.close()


parser = argparse.ArgumentParser()
parser.add_argument("--port", type=int, default=50051)
parser.add_argument("--tls", metavar="PEM", help="a file with the certificate and its key")
parser.add_argument("--no-reflection", action="store_true")
options = parser.parse_args()
if options.tls:
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(options.tls)
    tls.set_alpn_protocols(["h2"])
listener = socket.create_server(("", options.port))
while True:
    threading.Thread(target=connected, args=(listener.accept()[0],), daemon=True).start()
