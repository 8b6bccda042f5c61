# SPDX-License-Identifier: Apache-2.0
"""Usage: follow.py LIBRARY BOOTSTRAP GROUP ISOLATION TOPIC... See KafkaCopiesTest."""

import asyncio
import sys

import aiokafka
import confluent_kafka
import kafka

library, bootstrap, group, isolation, *topics = sys.argv[1:]
GROUP = {
    "bootstrap_servers": bootstrap,
    "group_id": group,
    "auto_offset_reset": "earliest",
    "auto_commit_interval_ms": 100,
    "isolation_level": isolation,
}


def run_confluent() -> None:
    consumer = confluent_kafka.Consumer({name.replace("_", "."): value for name, value in GROUP.items()})
    consumer.subscribe(topics)
    while True:
        record = consumer.poll()
        if record.error():
            raise confluent_kafka.KafkaException(record.error())
        print(record.offset(), record.topic(), flush=True)


def run_kafka_python() -> None:
    for record in kafka.KafkaConsumer(*topics, **GROUP):
        print(record.offset, record.topic, flush=True)


async def run_aiokafka() -> None:
    async with aiokafka.AIOKafkaConsumer(*topics, **GROUP) as consumer:
        async for record in consumer:
            print(record.offset, record.topic, flush=True)


if library == "aiokafka":
    asyncio.run(run_aiokafka())
else:
    {"confluent-kafka": run_confluent, "kafka-python": run_kafka_python}[library]()
