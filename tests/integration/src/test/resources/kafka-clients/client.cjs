// SPDX-License-Identifier: Apache-2.0
// Usage: client.cjs BOOTSTRAP TOPIC CODEC... See KafkaClientMatrixTest.
const { Kafka, CompressionTypes, logLevel } = require("kafkajs");

const [bootstrap, topic, ...codecs] = process.argv.slice(2);
const compressions = { none: CompressionTypes.None, gzip: CompressionTypes.GZIP };

async function main() {
  const kafka = new Kafka({ brokers: bootstrap.split(","), logLevel: logLevel.ERROR });
  const producer = kafka.producer();
  await producer.connect();
  for (const codec of codecs) {
    const messages = [{ key: codec, value: codec.repeat(1000) }];
    await producer.send({ topic, compression: compressions[codec], messages });
  }
  await producer.disconnect();

  const consumer = kafka.consumer({ groupId: topic, maxBytesPerPartition: 1, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const last = await new Promise((resolve, reject) => {
    const eachMessage = async ({ message }) => {
      console.log(`${message.offset} ${message.key}`);
      if (String(message.key) === codecs.at(-1)) {
        resolve(Number(message.offset));
      }
    };
    consumer.run({ autoCommit: false, eachMessage }).catch(reject);
  });
  await consumer.commitOffsets([{ topic, partition: 0, offset: String(last + 1) }]);
  await consumer.disconnect();
}

main();
