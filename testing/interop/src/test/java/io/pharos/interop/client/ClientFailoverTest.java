package io.pharos.interop.client;

import static org.awaitility.Awaitility.await;

import io.pharos.base.EventLoop;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.protocol.namesrv.AddWritePermission;
import io.pharos.protocol.namesrv.WipeWritePermission;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.Stopwatch;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Pharos client at 1,000 messages/s while real server processes stop writes, die and return. */
@Tag(Tags.INTEGRATION)
class ClientFailoverTest {
    private final Collection<CompletableFuture<SendReceipt>> sends = new ConcurrentLinkedQueue<>();
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> lastSendNanos = new ConcurrentHashMap<>();
    private final AtomicInteger completed = new AtomicInteger();

    @Test
    void noSendFailsAndNoMessageIsLost() {
        try (Lab lab = new Lab(ClientFailoverTest.class)) {
            NameServer first = lab.nameServer(NameServer.Kind.PHAROS);
            NameServer second = lab.nameServer(NameServer.Kind.PHAROS);
            String addresses = first.address() + ";" + second.address();
            Broker a = lab.broker(BrokerSpec.master("a", addresses).as(Broker.Kind.PHAROS));
            Broker b = lab.broker(BrokerSpec.master("b", addresses).as(Broker.Kind.PHAROS));
            a.awaitRegistered(first, second);
            b.awaitRegistered(first, second);
            MqAdmin.shared().topic(addresses, "Orders", 4);
            try (PharosClient client = PharosClient.builder(addresses)
                    .routePollInterval(Duration.ofHours(1))
                    .connect()) {
                client.consumer("readers")
                        .subscribe("Orders")
                        .allowMissingTopics()
                        .listen(message -> received.add(message.messageId()));
                Producer producer = client.producer().start();
                try (EventLoop load = new EventLoop("load")) {
                    long start = System.nanoTime();
                    AtomicLong count = new AtomicLong();
                    load.every(Duration.ofMillis(1), () -> {
                        for (; count.get() < (System.nanoTime() - start) / 1_000_000; count.incrementAndGet()) {
                            send(producer);
                        }
                    });
                    List<Duration> delays = IntStream.range(0, 3)
                            .mapToObj(round -> timeToLeave("a", List.of(first, second)))
                            .sorted()
                            .toList();
                    System.out.println("left the broker after " + delays);

                    kill(first.child());
                    kill(b.child());
                    b.restart();
                    awaitSendTo("b");
                    kill(second.child());
                }
                Set<String> acknowledged =
                        sends.stream().map(send -> send.join().messageId()).collect(Collectors.toSet());
                await().until(() -> received.containsAll(acknowledged));
            }
        }
    }

    private void send(Producer producer) {
        long now = System.nanoTime();
        sends.add(producer.sendAsync(Message.of("Orders", "x")).whenComplete((receipt, failure) -> {
            if (receipt != null) {
                lastSendNanos.merge(receipt.queue().brokerName(), now, Math::max);
            }
            completed.incrementAndGet();
        }));
    }

    /** The broker still accepts sends and the client polls no routes, so only the pushed route can move the producer. */
    private Duration timeToLeave(String broker, List<NameServer> servers) {
        awaitSendTo(broker);
        Stopwatch pauses = Stopwatch.start();
        servers.forEach(server -> server.call(WipeWritePermission.SPEC.code(), Map.of("brokerName", broker)));
        long stopped = System.nanoTime();
        await("a run of sends to the other broker only").until(() -> {
            long last = lastSendNanos.get(broker);
            awaitMoreSends();
            return lastSendNanos.get(broker) == last;
        });
        Duration delay = Duration.ofNanos(lastSendNanos.get(broker) - stopped).minus(pauses.paused());
        servers.forEach(server -> server.call(AddWritePermission.SPEC.code(), Map.of("brokerName", broker)));
        return delay;
    }

    private void kill(ChildJvm process) {
        process.kill();
        awaitMoreSends();
    }

    private void awaitSendTo(String broker) {
        lastSendNanos.remove(broker);
        await().until(() -> lastSendNanos.containsKey(broker));
    }

    private void awaitMoreSends() {
        int target = sends.size() + 600;
        await().until(() -> completed.get() >= target);
    }
}
