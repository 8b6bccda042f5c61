# SPDX-License-Identifier: Apache-2.0
"""The librdkafka application of FollowingClientsTest. RunningApplication describes its arguments and output."""
import os
import sys
import threading

from confluent_kafka import Consumer, Producer, TopicPartition

bootstrap, topic, ca_file, user, password, readers = sys.argv[1:]
common = {
    "bootstrap.servers": bootstrap,
    "security.protocol": "SASL_SSL",
    "ssl.ca.location": ca_file,
    "sasl.mechanism": "SCRAM-SHA-256",
    "sasl.username": user,
    "sasl.password": password,
}
stopping = threading.Event()


def report(*words):
    os.write(1, (" ".join(map(str, words)) + "\n").encode())


def on_delivery(error, message):
    report("failed" if error else "acked", message.value().decode(), error or "")


def produce():
    producer = Producer({**common, "enable.idempotence": True})
    number = 0
    while not stopping.wait(0.1):
        producer.produce(topic, str(number), partition=number % 3, on_delivery=on_delivery)
        producer.poll(0)
        number += 1
    producer.flush()
    report("sent", number)


def consume(reader):
    settings = {**common, "group.id": f"{topic}-{reader}", "auto.offset.reset": "earliest"}
    consumer = Consumer({**settings, "group.protocol": reader} if reader == "consumer" else settings)
    if reader == "assigned":
        consumer.assign([TopicPartition(topic, partition, 0) for partition in range(3)])
    else:
        consumer.subscribe([topic])
    while True:
        message = consumer.poll(1)
        if message is not None and message.error():
            report("error", reader, message.error())
        elif message is not None:
            report("read", reader, message.value().decode())


threading.Thread(target=produce, daemon=True).start()
for name in readers.split(","):
    threading.Thread(target=consume, args=(name,), daemon=True).start()
sys.stdin.readline()
stopping.set()
sys.stdin.read()
os._exit(0)
