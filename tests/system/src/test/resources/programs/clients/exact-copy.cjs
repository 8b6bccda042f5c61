// SPDX-License-Identifier: Apache-2.0
// Usage: exact-copy.cjs BOOTSTRAP. Copies "in" to "out" exactly once with KafkaJS; see ExactlyOnceTest.
const { setTimeout: pause } = require("node:timers/promises");
const { Kafka, logLevel } = require("kafkajs");

const PARTITIONS = 3;
const kafka = new Kafka({ brokers: process.argv[2].split(","), logLevel: logLevel.ERROR });

async function copy(producer, partition, messages) {
  const transaction = await producer.transaction();
  // When KafkaJS retries a send, it skips the brokers that have responded, and so drops a partition that has moved to one.
  for (let target = 0; target < PARTITIONS; target++) {
    const share = messages.filter((_, index) => index % PARTITIONS === target);
    await transaction.send({ topic: "out", messages: share.map(({ value }) => ({ value, partition: target })) });
  }
  await pause(2 * messages.length);
  const partitions = [{ partition, offset: String(Number(messages.at(-1).offset) + 1) }];
  await transaction.sendOffsets({ consumerGroupId: "copy", topics: [{ topic: "in", partitions }] });
  await transaction.commit();
}

// KafkaJS does not wait for stable offsets, so the producer must end its predecessor's transaction before the consumer starts.
async function copyUntilFailure(producer, consumer) {
  await producer.connect();
  await (await producer.transaction()).abort();
  await consumer.connect();
  await consumer.subscribe({ topic: "in", fromBeginning: true });
  await new Promise((resolve, reject) => {
    let hasFailed = false;
    const eachBatch = async ({ batch }) => {
      try {
        for (let at = 0; at < batch.messages.length && !hasFailed; at += 100) {
          await copy(producer, batch.partition, batch.messages.slice(at, at + 100));
        }
      } catch (failure) {
        hasFailed = true;
        reject(failure);
      }
    };
    consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error));
    consumer.run({ autoCommit: false, eachBatch }).catch(reject);
  });
}

// KafkaJS does not repeat a commit whose coordinator has failed, so an application starts again.
async function main() {
  for (;;) {
    const producer = kafka.producer({ transactionalId: "copy", idempotent: true, maxInFlightRequests: 1 });
    const retry = { restartOnFailure: async () => false };
    const consumer = kafka.consumer({ groupId: "copy", sessionTimeout: 10000, maxWaitTimeInMs: 100, retry });
    await copyUntilFailure(producer, consumer).catch((failure) => console.log(`starting again: ${failure}`));
    await Promise.allSettled([consumer.disconnect(), producer.disconnect()]);
  }
}

main();
