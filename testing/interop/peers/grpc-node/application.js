// The consumers of generated programs on Apache RocketMQ's Node.js client. It takes the commands of
// GrpcApplicationAgent.java, and writes the same ledger.
import { openSync, writeSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { ConsumeResult, Producer, PushConsumer, SimpleConsumer } from "rocketmq-client-nodejs";

const connection = { endpoints: process.argv[2], namespace: "", requestTimeout: 15_000 };
const ledger = openSync("events.txt", "a");
const producer = new Producer({ ...connection, maxAttempts: 1 });
await producer.startup();

/** @type {Map<string, () => unknown>} */
const stops = new Map();

/** @param {(string | boolean | bigint)[]} words */
function record(...words) {
  writeSync(ledger, `${Date.now()} ${words.map((word) => encodeURIComponent(String(word))).join(" ")}\n`);
}

/**
 * @param {string} program
 * @param {string} member
 * @returns {(body: Buffer) => boolean}
 */
function handler(program, member) {
  const failed = new Set();
  return (body) => {
    const [number, outcome] = body.toString().split(" ");
    const success = outcome === "GOOD" || (outcome === "FAILS_ONCE" && failed.has(number));
    failed.add(number);
    record("delivered", program, member, process.hrtime.bigint(), number, success);
    return success;
  };
}

/**
 * @param {SimpleConsumer} consumer
 * @param {(body: Buffer) => boolean} handle
 * @param {AbortSignal} stop
 */
async function receive(consumer, handle, stop) {
  while (!stop.aborted) {
    try {
      for (const message of await consumer.receive(16, 15_000)) {
        if (handle(message.body)) {
          await consumer.ack(message);
        }
      }
    } catch (failure) {
      console.error(String(failure));
      await sleep(200);
    }
  }
  await consumer.shutdown();
}

/** @type {Record<string, (...words: string[]) => Promise<unknown>>} */
const commands = {
  async start(program, member, way) {
    const consumerGroup = member === "3" ? `${program}-lane` : program;
    const options = { ...connection, consumerGroup, subscriptions: new Map([[program, "*"]]) };
    const handle = handler(program, member);
    if (way === "GRPC_SIMPLE") {
      const consumer = new SimpleConsumer({ ...options, awaitDuration: 20_000 });
      await consumer.startup();
      const stop = new AbortController();
      stops.set(`${program} ${member}`, () => stop.abort());
      receive(consumer, handle, stop.signal).catch(console.error);
    } else {
      const consumer = new PushConsumer({
        ...options,
        messageListener: {
          consume: (message) => (handle(message.body) ? ConsumeResult.SUCCESS : ConsumeResult.FAILURE),
        },
      });
      await consumer.startup();
      stops.set(`${program} ${member}`, () => consumer.shutdown().catch(console.error));
    }
  },

  async stop(program, member) {
    stops.get(`${program} ${member}`)?.();
  },

  send(program, body) {
    return producer.send({ topic: program, body: Buffer.from(body) });
  },
};

// The client leaves some failed calls unhandled, and one consumer's failure must not end the others.
process.on("unhandledRejection", console.error);
// A shutdown removes the error listener of a telemetry stream that may still be connecting.
process.on("uncaughtException", (failure) => {
  if (!failure.stack?.includes("createTelemetryStream")) throw failure;
  console.error(failure);
});

console.log("@agent ok");
for await (const line of createInterface({ input: process.stdin })) {
  const [id, command, ...words] = line.split(" ").map((word) => decodeURIComponent(word.replaceAll("+", " ")));
  commands[command](...words).then(
    () => record("done", id, ""),
    (failure) => record("failed", id, String(failure)),
  );
  console.log("@agent ok");
}
process.exit(0);
