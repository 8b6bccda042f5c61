# SPDX-License-Identifier: Apache-2.0
"""Usage: exact_copy.py BOOTSTRAP. Copies "in" to "out" exactly once with librdkafka; see ExactlyOnceTest."""

import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

ADDRESS = {"bootstrap.servers": sys.argv[1]}
consumer = Consumer(
    ADDRESS
    | {"group.id": "copy", "auto.offset.reset": "earliest", "enable.auto.commit": False, "session.timeout.ms": 10000}
)
producer = Producer(ADDRESS | {"transactional.id": "copy"})


def copy(records: list) -> None:
    for record in records:
        producer.produce("out", record.value())
        time.sleep(0.002)
    ends = {record.partition(): record.offset() + 1 for record in records}
    offsets = [TopicPartition("in", partition, end) for partition, end in ends.items()]
    producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
    producer.commit_transaction()


producer.init_transactions()
consumer.subscribe(["in"])
while True:
    batch = [record for record in consumer.consume(100, 0.1) if not record.error()]
    if not batch:
        continue
    producer.begin_transaction()
    try:
        copy(batch)
    except KafkaException as failure:
        if not failure.args[0].txn_requires_abort():
            raise
        print("aborting:", failure, flush=True)
        producer.abort_transaction()
        consumer.unsubscribe()
        consumer.subscribe(["in"])
