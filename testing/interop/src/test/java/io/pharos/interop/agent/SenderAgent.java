package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;

/**
 * A producer with all send modes. It tags its numbered messages {@code even} or {@code odd}, and writes each result to
 * the ledger {@code sent.txt}: topic, body, {@code ok} or the failure, and for stored messages the broker name, queue
 * and offset. Arguments: name servers, group, milliseconds between route polls.
 *
 * <p>The command {@code send MODE TOPIC FIRST COUNT} sends numbered messages and waits for their results. The modes are
 * {@code sync}, {@code async}, {@code oneway}, {@code batch} and {@code ordered}, which selects queues by key.
 * {@code stream TOPIC PER_SECOND THREADS FIRST} sends until {@code halt}, which returns the next unused number.
 * {@code ask TOPIC BODY MILLIS} waits for a reply and returns its body or the failure. {@code slowest} returns the
 * milliseconds of the slowest {@code sync} send since the last such command. {@code nameServers LIST} replaces the name
 * servers. {@code refresh TOPIC} fetches a topic's route, as the next poll would.
 */
public final class SenderAgent {
    /** Messages with the same number modulo this go to one queue. */
    static final int KEYS = 7;

    private static final int BATCH = 10;
    private static final int ASYNC_SECONDS = 60;

    private final LongTimeoutProducer producer;
    private final Ledger ledger = new Ledger("sent.txt");
    private final Map<Thread, Integer> streams = new ConcurrentHashMap<>();
    private volatile boolean halted;

    private SenderAgent(LongTimeoutProducer producer) throws Exception {
        this.producer = producer;
    }

    /** Starts the producer and serves until standard input ends. */
    public static void main(String[] arguments) throws Exception {
        LongTimeoutProducer producer = new LongTimeoutProducer(arguments[0], arguments[1], Signing.hook());
        producer.setPollNameServerInterval(Integer.parseInt(arguments[2]));
        producer.start();
        SenderAgent agent = new SenderAgent(producer);
        Agent.serve(agent::carryOut);
    }

    private List<String> carryOut(List<String> words) throws Exception {
        switch (words.get(0)) {
            case "send" -> send(words.get(1), words.get(2), number(words, 3), number(words, 4));
            case "stream" -> stream(words.get(1), number(words, 2), number(words, 3), number(words, 4));
            case "halt" -> {
                return List.of(Integer.toString(halt()));
            }
            case "ask" -> {
                return List.of(ask(words.get(1), words.get(2), number(words, 3)));
            }
            case "nameServers" -> Agent.setNameServers(producer, words.get(1));
            case "refresh" ->
                MQClientManager.getInstance()
                        .getOrCreateMQClientInstance(producer)
                        .updateTopicRouteInfoFromNameServer(words.get(1));
            case "slowest" -> {
                return List.of(Long.toString(producer.slowestMillis()));
            }
            default -> throw new IllegalArgumentException("no such order: " + words);
        }
        return List.of();
    }

    private String ask(String topic, String body, int millis) {
        try {
            return new String(
                    producer.request(new Message(topic, body.getBytes(UTF_8)), millis)
                            .getBody(),
                    UTF_8);
        } catch (Exception e) {
            return e + " by " + e.getCause();
        }
    }

    private static int number(List<String> words, int index) {
        return Integer.parseInt(words.get(index));
    }

    private void send(String way, String topic, int first, int count) throws Exception {
        switch (way) {
            case "async" -> async(topic, first, count);
            case "batch" -> {
                for (int number = first; number < first + count; number += BATCH) {
                    batch(topic, number, Math.min(BATCH, first + count - number));
                }
            }
            default -> {
                for (int number = first; number < first + count; number++) {
                    one(way, topic, number);
                }
            }
        }
    }

    private void one(String way, String topic, int number) {
        try {
            switch (way) {
                case "sync" -> note(topic, number, producer.send(message(topic, number)));
                case "oneway" -> {
                    producer.sendOneway(message(topic, number));
                    ledger.add(topic, number, "ok", "", -1, -1);
                }
                case "ordered" ->
                    note(
                            topic,
                            number,
                            producer.send(
                                    message(topic, number),
                                    (queues, message, key) -> queues.get(((Integer) key) % queues.size()),
                                    number % KEYS));
                default -> throw new IllegalArgumentException("no such way of sending: " + way);
            }
        } catch (Exception e) {
            noteFailure(topic, number, e);
        }
    }

    private void batch(String topic, int first, int count) {
        List<Message> messages = new ArrayList<>();
        for (int number = first; number < first + count; number++) {
            messages.add(message(topic, number));
        }
        try {
            SendResult result = producer.send(messages);
            for (int number = first; number < first + count; number++) {
                note(topic, number, result);
            }
        } catch (Exception e) {
            for (int number = first; number < first + count; number++) {
                noteFailure(topic, number, e);
            }
        }
    }

    private void async(String topic, int first, int count) throws Exception {
        CountDownLatch open = new CountDownLatch(count);
        for (int number = first; number < first + count; number++) {
            int sent = number;
            SendCallback callback = new SendCallback() {
                @Override
                public void onSuccess(SendResult result) {
                    note(topic, sent, result);
                    open.countDown();
                }

                @Override
                public void onException(Throwable failure) {
                    noteFailure(topic, sent, failure);
                    open.countDown();
                }
            };
            producer.send(message(topic, number), callback);
        }
        if (!open.await(ASYNC_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException(open.getCount() + " callbacks have not come");
        }
    }

    private void stream(String topic, int perSecond, int threads, int first) {
        halted = false;
        long start = System.nanoTime();
        for (int i = 0; i < threads; i++) {
            int offset = i;
            Thread thread = new Thread(() -> {
                for (int n = offset; !halted; n += threads) {
                    long due = start + n * TimeUnit.SECONDS.toNanos(1) / perSecond;
                    for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
                        LockSupport.parkNanos(left);
                    }
                    one("sync", topic, first + n);
                    streams.put(Thread.currentThread(), first + n + threads);
                }
            });
            streams.put(thread, first);
            thread.start();
        }
    }

    private int halt() throws InterruptedException {
        halted = true;
        for (Thread thread : streams.keySet()) {
            thread.join();
        }
        int next = streams.values().stream().mapToInt(Integer::intValue).max().orElse(0);
        streams.clear();
        return next;
    }

    private void note(String topic, int number, SendResult result) {
        String outcome = result.getSendStatus() == SendStatus.SEND_OK ? "ok" : result.toString();
        ledger.add(
                topic,
                number,
                outcome,
                result.getMessageQueue().getBrokerName(),
                result.getMessageQueue().getQueueId(),
                result.getQueueOffset());
    }

    private void noteFailure(String topic, int number, Throwable failure) {
        ledger.add(topic, number, String.valueOf(failure), "", -1, -1);
    }

    private static Message message(String topic, int number) {
        String tag = number % 2 == 0 ? "even" : "odd";
        return new Message(topic, tag, "key" + number, Integer.toString(number).getBytes(UTF_8));
    }
}
