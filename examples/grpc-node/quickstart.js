// Sends a message with Apache RocketMQ's Node.js client, receives it, and acknowledges it.
import { Producer, SimpleConsumer } from "rocketmq-client-nodejs";

// On a busy machine, the first request can exceed the default timeout of 3 s.
const connection = { endpoints: process.argv[2] ?? "127.0.0.1:8081", namespace: "", requestTimeout: 15_000 };

const consumer = new SimpleConsumer({
  ...connection,
  consumerGroup: "grpc-greeter",
  subscriptions: new Map([["Greetings", "*"]]),
});
await consumer.startup();

const producer = new Producer(connection);
await producer.startup();
await producer.send({ topic: "Greetings", body: Buffer.from("hello from Node.js") });
await producer.shutdown();

for (const message of await consumer.receive(16, 30_000)) {
  console.log(message.body.toString());
  await consumer.ack(message);
}
await consumer.shutdown();
