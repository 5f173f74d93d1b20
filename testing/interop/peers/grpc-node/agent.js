// Apache RocketMQ's Node.js client. It takes the same orders as GrpcAgent.java.
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { ConsumeResult, FilterExpression, Producer, PushConsumer, SimpleConsumer } from "rocketmq-client-nodejs";

/** @typedef {import("rocketmq-client-nodejs").MessageView} MessageView */

// Values of the API's enums, which the package does not export.
const UNKNOWN = 0;
const COMMIT = 1;
const SQL = 2;

const [endpoints, accessKey, accessSecret] = process.argv.slice(2);
const sessionCredentials = accessKey ? { accessKey, accessSecret } : undefined;
const connection = { endpoints, namespace: "", sessionCredentials };

// The body of the transaction that is being committed or rolled back. A check must not overtake that call.
let ending = "";

/** @param {MessageView} message */
async function check(message) {
  return message.body.toString() === ending ? UNKNOWN : COMMIT;
}

// A send that times out is repeated, and stored twice. Consumers keep the default, which also bounds their long polls.
const producer = new Producer({ ...connection, requestTimeout: 30_000, checker: { check } });
await producer.startup();

/** @type {Map<string, {consumer: PushConsumer, seen: string[]}>} */
const pushing = new Map();

/** @type {Map<string, string[]>} */
const arrivals = new Map();

/**
 * @param {string} group
 * @param {MessageView} message
 */
function arrived(group, message) {
  const all = arrivals.get(group) ?? [];
  arrivals.set(group, all);
  all.push(`${Date.now()} ${message.body}`);
}

/**
 * @param {string} group
 * @param {SimpleConsumer} consumer
 */
async function consumeForEver(group, consumer) {
  for (;;) {
    try {
      for (const message of await consumer.receive(16, 10_000)) {
        arrived(group, message);
        await consumer.ack(message);
      }
    } catch {
      await setTimeout(100);
    }
  }
}

/** @param {MessageView} message */
function describe(message) {
  const properties = [...message.properties].map(([name, value]) => `${name}=${value}`).sort();
  const parts = [message.body, message.tag, message.keys, properties, message.messageGroup, message.deliveryAttempt];
  return message.corrupted ? "corrupted" : parts.map((part) => `${part ?? ""}`).join("|");
}

/** @type {Record<string, (...words: string[]) => Promise<string[]>>} */
const orders = {
  async send(topic, body, tag, group, deliverAt) {
    const receipt = await producer.send({
      topic,
      body: Buffer.from(body),
      tag,
      keys: ["k1", "k2"],
      properties: new Map([["color", tag]]),
      messageGroup: group || undefined,
      deliveryTimestamp: deliverAt ? new Date(Number(deliverAt)) : undefined,
    });
    return [receipt.recallHandle];
  },

  async shutdown() {
    await producer.shutdown();
    return [];
  },

  async recall(topic, handle) {
    await producer.recallMessage(topic, handle);
    return [];
  },

  async transact(topic, body, end) {
    ending = end === "commit" || end === "rollback" ? body : "";
    const transaction = producer.beginTransaction();
    await producer.send({ topic, body: Buffer.from(body) }, transaction);
    if (end === "commit") {
      await transaction.commit();
    } else if (end === "rollback") {
      await transaction.rollback();
    }
    ending = "";
    return [];
  },

  async receive(group, topic, filter, count, retry) {
    const expression = filter.includes("=") ? new FilterExpression(filter, SQL) : filter;
    const subscriptions = new Map([[topic, expression]]);
    const consumer = new SimpleConsumer({ ...connection, consumerGroup: group, subscriptions, awaitDuration: 500 });
    await consumer.startup();
    const seen = [];
    while (seen.length < Number(count)) {
      for (const message of await consumer.receive(16, 60_000)) {
        seen.push(describe(message));
        if (retry === "retry" && message.deliveryAttempt === 1) {
          await consumer.changeInvisibleDuration(message, 100);
        } else {
          await consumer.ack(message);
        }
      }
    }
    await consumer.shutdown();
    return seen;
  },

  async push(group, topic) {
    /** @type {string[]} */
    const seen = [];
    const consumer = new PushConsumer({
      ...connection,
      consumerGroup: group,
      subscriptions: new Map([[topic, "*"]]),
      messageListener: {
        consume(message) {
          seen.push(describe(message));
          arrived(group, message);
          return message.body.toString().startsWith("fail") ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
        },
      },
    });
    await consumer.startup();
    pushing.set(group, { consumer, seen });
    return [];
  },

  async consume(group, topic) {
    const subscriptions = new Map([[topic, "*"]]);
    const consumer = new SimpleConsumer({ ...connection, consumerGroup: group, subscriptions, awaitDuration: 20_000 });
    await consumer.startup();
    void consumeForEver(group, consumer);
    return [];
  },

  async arrivals(group) {
    return arrivals.get(group) ?? [];
  },

  async pushed(group) {
    return pushing.get(group)?.seen ?? [];
  },
};

/** @param {string[]} words */
function answer(...words) {
  console.log(["@agent", ...words.map(encodeURIComponent)].join(" "));
}

answer("ok");
for await (const line of createInterface({ input: process.stdin })) {
  const [order, ...words] = line.split(" ").map((word) => decodeURIComponent(word.replaceAll("+", " ")));
  try {
    answer("ok", ...(await orders[order](...words)));
  } catch (failure) {
    answer("failed", String(failure));
  }
}
process.exit(0);
