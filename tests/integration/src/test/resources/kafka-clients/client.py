# SPDX-License-Identifier: Apache-2.0
"""Usage: client.py LIBRARY BOOTSTRAP TOPIC CODEC... See KafkaClientMatrixTest."""

import asyncio
import sys

import aiokafka
import confluent_kafka
import kafka

library, bootstrap, topic, *codecs = sys.argv[1:]
GROUP = {
    "bootstrap_servers": bootstrap,
    "group_id": topic,
    "auto_offset_reset": "earliest",
    "enable_auto_commit": False,
    "max_partition_fetch_bytes": 1,
}


def report(offset: int, key: bytes) -> bool:
    """Prints a record and returns whether it is the last."""
    print(offset, key.decode())
    return key.decode() == codecs[-1]


def run_confluent() -> None:
    for codec in codecs:
        producer = confluent_kafka.Producer(
            {"bootstrap.servers": bootstrap, "compression.type": codec, "enable.idempotence": True}
        )
        producer.produce(topic, key=codec, value=codec * 1000)
        producer.flush()
    consumer = confluent_kafka.Consumer({name.replace("_", "."): value for name, value in GROUP.items()})
    consumer.subscribe([topic])
    while True:
        record = consumer.poll()
        if record.error():
            raise confluent_kafka.KafkaException(record.error())
        if report(record.offset(), record.key()):
            break
    consumer.commit(asynchronous=False)
    consumer.close()


def run_kafka_python() -> None:
    for codec in codecs:
        producer = kafka.KafkaProducer(bootstrap_servers=bootstrap, compression_type=None if codec == "none" else codec)
        producer.send(topic, key=codec.encode(), value=codec.encode() * 1000).get()
        producer.close()
    consumer = kafka.KafkaConsumer(topic, **GROUP)
    for record in consumer:
        if report(record.offset, record.key):
            break
    consumer.commit()
    consumer.close()


async def run_aiokafka() -> None:
    for codec in codecs:
        async with aiokafka.AIOKafkaProducer(
            bootstrap_servers=bootstrap, compression_type=None if codec == "none" else codec, enable_idempotence=True
        ) as producer:
            await producer.send_and_wait(topic, key=codec.encode(), value=codec.encode() * 1000)
    async with aiokafka.AIOKafkaConsumer(topic, **GROUP) as consumer:
        async for record in consumer:
            if report(record.offset, record.key):
                break
        await consumer.commit()


if library == "aiokafka":
    asyncio.run(run_aiokafka())
else:
    {"confluent-kafka": run_confluent, "kafka-python": run_kafka_python}[library]()
