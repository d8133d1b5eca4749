"""A rejoin driver that keeps keys and logs in one Kafka partition, with confluent-kafka.

    driver.py SERVERS ACKS      serves requests: a write appends a record, and a read scans the log
    driver.py SERVERS create    creates the topic

The logs of the `kafka` model share the partition, so that a scenario has one `leader`. Each is the
records with one key, at Kafka's own offsets, and has a consumer group for its committed offset.

The library chooses the broker: the partition's leader for records, and the group's coordinator for
committed offsets. A request with `via` is therefore refused unless the cluster's metadata names that
node as the leader. To reach a deposed leader, put a client on its side of a partition.
"""

import json
import os
import queue
import sys
import threading
from functools import cache
from typing import Any, NoReturn

from confluent_kafka import (  # type: ignore[import]
    OFFSET_BEGINNING,
    Consumer,
    ConsumerGroupTopicPartitions,
    KafkaError,
    KafkaException,
    Producer,
    TopicPartition,
)
from confluent_kafka.admin import AdminClient, NewTopic  # type: ignore[import]

Json = dict[str, Any]
TOPIC = "kv"
SERVERS, MODE = sys.argv[1:]
COMMON: Json = {"bootstrap.servers": SERVERS, "log_level": 0, "enable.metrics.push": False}
TIMEOUT_SECONDS = 2
LOG_PREFIX = b"\xff"  # invalid in UTF-8, so no key of a plain write has it
# No fault causes these.
MISTAKES = (KafkaError.MSG_SIZE_TOO_LARGE, KafkaError.RECORD_LIST_TOO_LARGE, KafkaError.INVALID_REQUIRED_ACKS,
            KafkaError.TOPIC_AUTHORIZATION_FAILED, KafkaError.GROUP_AUTHORIZATION_FAILED,
            KafkaError._INVALID_ARG, KafkaError._AUTHENTICATION)
output = threading.Lock()
scanning = threading.Lock()


def log(text: str) -> None:
    os.write(2, (" ".join(text.split()) + "\n").encode())


def warn(text: str) -> None:
    log(f"rejoin: warning: {text}")


def abort(cause: str) -> NoReturn:
    """Ends the run from any thread. Without it, rejoin would take the missing answer for a timeout."""
    warn(cause)
    os._exit(1)


@cache
def admin() -> AdminClient:
    return AdminClient(COMMON)


def append(key: bytes, value: str | None) -> Any:
    """Returns the record's offset, which is unknown with acks=0."""
    delivery: queue.Queue[Any] = queue.Queue()
    producer.produce(TOPIC, value, key, partition=0, on_delivery=lambda *report: delivery.put(report))
    error, record = delivery.get()
    if error is not None:
        raise KafkaException(error)
    return record.offset()


def scan(offset: int) -> list[Any]:
    """The records from the offset to the end. A scan that stops early raises, since it would look like a loss."""
    records = []
    with scanning:
        consumer.assign([TopicPartition(TOPIC, 0, offset)])
        while (record := consumer.poll(TIMEOUT_SECONDS)) is not None and record.error() is None:
            records.append(record)
        consumer.unassign()
    error = KafkaError(KafkaError._TIMED_OUT) if record is None else record.error()
    if error is None or error.code() != KafkaError._PARTITION_EOF:
        raise KafkaException(error)
    return records


def poll(starts: dict[str, int]) -> Json:
    records = scan(min(starts.values(), default=0))
    return {key: [[record.offset(), json.loads(record.value())] for record in records
                  if record.key() == LOG_PREFIX + key.encode() and record.offset() >= start]
            for key, start in starts.items()}


def ask_groups(call: Any, partitions: dict[str, TopicPartition]) -> dict[str, int]:
    """Sends an admin request to the group of each log, and returns the offsets in the replies."""
    pending = {key: call([ConsumerGroupTopicPartitions(f"log-{key}", [partition])], request_timeout=TIMEOUT_SECONDS)
               for key, partition in partitions.items()}
    offsets = {}
    for key, futures in pending.items():
        [partition] = futures[f"log-{key}"].result().topic_partitions
        if partition.error is not None:
            raise KafkaException(partition.error)
        offsets[key] = partition.offset
    return offsets


def apply(function: str, key: str, value: Any) -> Any:
    if function == "send":
        return append(LOG_PREFIX + key.encode(), json.dumps(value))
    if function == "poll":
        return poll(value)
    # The model commits the last offset that was processed, and Kafka the next one to read.
    if function == "commit":
        ask_groups(admin().alter_consumer_group_offsets,
                   {name: TopicPartition(TOPIC, 0, offset + 1) for name, offset in value.items()})
        return None
    if function != "list-committed":
        abort(f"this driver does not support the function `{function}`")
    offsets = ask_groups(admin().list_consumer_group_offsets, {name: TopicPartition(TOPIC, 0) for name in value})
    return {name: offset - 1 for name, offset in offsets.items() if offset > 0}


def perform(request: Json) -> Json:
    if request["op"] == "txn":
        return {"result": "ok", "outputs": [apply(*request["ops"][0])]}
    key = request["key"].encode()
    if request["op"] == "read":
        value = {record.key(): record.value() for record in scan(OFFSET_BEGINNING)}.get(key)
        return {"result": "not-found"} if value is None else {"result": "value", "value": value.decode()}
    append(key, request["value"] if request["op"] == "write" else None)
    return {"result": "ok"}


def check_support(request: Json) -> None:
    if "level" in request or request.get("direct"):
        abort("this driver has no levels or direct reads: use the setting `acks`")
    if request["op"] in ("read", "write", "delete"):
        return
    if request.get("model") != "kafka":
        abort(f"this driver serves the model `kafka`, but not `{request.get('model', request['op'])}`")
    if len(request["ops"]) != 1:
        abort("this driver cannot apply several functions atomically")
    if MODE == "0":
        abort("the model `kafka` needs the offset of each record, which acks=0 does not report")


def check_via(request: Json, client: Producer | Consumer) -> None:
    """Asks through the client that serves the request, which also updates its route."""
    if not request.get("pinned"):
        return
    metadata = client.list_topics(TOPIC, timeout=TIMEOUT_SECONDS)
    partition = metadata.topics[TOPIC].partitions.get(0)
    leader = metadata.brokers.get(partition.leader) if partition else None
    if leader is None or leader.host not in (request["address"], request["node"]):
        warn(f"a request via {request['node']} failed, because that node does not lead the partition")
        raise KafkaException(KafkaError(KafkaError.NOT_LEADER_FOR_PARTITION))


def answer(request: Json) -> Json | None:
    """None if the outcome is unknown."""
    check_support(request)
    function = request["ops"][0][0] if request["op"] == "txn" else request["op"]
    only_reads = function in ("read", "poll", "list-committed")
    client = consumer if only_reads else producer
    has_no_effect = True
    try:
        check_via(request, client)
        has_no_effect = only_reads  # after an error, a record may still be in the log
        result = perform(request)
        check_via(request, client)  # the library follows a new leader without notice
    except KafkaException as raised:
        error = raised.args[0]
        (abort if error.fatal() or error.code() in MISTAKES else log)(f"a {function} failed: {error.str()}")
        return {"result": "refused"} if has_no_effect else None
    return result


def serve(request: Json) -> None:
    if result := answer(request):
        with output:
            print(json.dumps({"id": request["id"], **result}), flush=True)


def report_deliveries() -> None:
    while True:
        producer.poll(3600)


if MODE == "create":
    admin().create_topics([NewTopic(TOPIC, 1, replica_assignment=[[1, 3, 2]])])[TOPIC].result()
else:
    threading.excepthook = lambda raised: abort(f"{raised.exc_type.__name__}: {raised.exc_value}")
    producer = Producer({**COMMON, "acks": MODE, "retries": 0, "linger.ms": 0, "message.timeout.ms": 3000})
    # The consumer joins no group, but the library wants a name for one. By default it would skip to
    # the end of a log that has been truncated, and wait up to a minute for a broker that has lost power.
    consumer = Consumer({**COMMON, "group.id": "unused", "enable.auto.commit": False, "auto.offset.reset": "error",
                         "enable.partition.eof": True, "fetch.wait.max.ms": 10,
                         "socket.timeout.ms": 2000, "socket.connection.setup.timeout.ms": 2000})
    threading.Thread(target=report_deliveries, daemon=True).start()
    for line in sys.stdin:
        threading.Thread(target=serve, args=[json.loads(line)], daemon=True).start()
