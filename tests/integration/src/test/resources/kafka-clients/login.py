# SPDX-License-Identifier: Apache-2.0
"""Writes one record over SASL_SSL. Arguments: the library, and a file of librdkafka settings."""

import asyncio
import ssl
import sys
from pathlib import Path

TOPIC = "logins"


def confluent_kafka(settings):
    from confluent_kafka import Producer

    errors = []
    producer = Producer(settings, error_cb=errors.append)
    producer.produce(TOPIC, b"value", on_delivery=lambda error, _: errors.append(error))
    while not errors:
        producer.poll(0.1)
    sys.exit(errors[0])


def keywords(settings):
    return {
        "bootstrap_servers": settings["bootstrap.servers"],
        "security_protocol": settings["security.protocol"],
        "ssl_context": ssl.create_default_context(cafile=settings["ssl.ca.location"]),
        "sasl_mechanism": settings["sasl.mechanism"],
        "sasl_plain_username": settings["sasl.username"],
        "sasl_plain_password": settings["sasl.password"],
    }


def kafka_python(settings):
    from kafka import KafkaProducer

    producer = KafkaProducer(**keywords(settings))
    producer.send(TOPIC, b"value").get(60)
    producer.close()


async def aiokafka(settings):
    from aiokafka import AIOKafkaProducer

    async with AIOKafkaProducer(**keywords(settings)) as producer:
        await producer.send_and_wait(TOPIC, b"value")


def main(library, file):
    settings = dict(line.split("=", 1) for line in Path(file).read_text("utf-8").splitlines())
    if library == "aiokafka":
        asyncio.run(aiokafka(settings))
    else:
        {"confluent-kafka": confluent_kafka, "kafka-python": kafka_python}[library](settings)


if __name__ == "__main__":
    main(*sys.argv[1:])
