// SPDX-License-Identifier: Apache-2.0
// Usage: follow.cjs BOOTSTRAP GROUP ISOLATION TOPIC... See KafkaCopiesTest.
const { Kafka, logLevel } = require("kafkajs");

const [bootstrap, groupId, isolation, ...topics] = process.argv.slice(2);

async function main() {
  const kafka = new Kafka({ brokers: bootstrap.split(","), logLevel: logLevel.ERROR });
  const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 100, readUncommitted: isolation === "read_uncommitted" });
  await consumer.connect();
  await consumer.subscribe({ topics, fromBeginning: true });
  const eachMessage = async ({ topic, message }) => console.log(`${message.offset} ${topic}`);
  // Without a threshold, KafkaJS commits its position behind a marker only with the next message.
  await consumer.run({ autoCommitThreshold: 1, eachMessage });
}

main();
