package io.pharos.simulation.history;

import io.pharos.protocol.broker.MessageQueue;
import io.pharos.simulation.internal.runtime.Simulator;
import io.pharos.simulation.scenario.Step.Verb;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What applications and the operator have seen in one run, and what was done to the servers. The rules judge only this. */
public final class History {
    public final List<Send> sends = new ArrayList<>();
    public final List<Deadline> deadlines = new ArrayList<>();
    public final List<Reading> readings = new ArrayList<>();
    public final List<Outage> outages = new ArrayList<>();
    public final List<Command> commands = new ArrayList<>();
    public final List<Admission> admissions = new ArrayList<>();
    public final List<Rewind> rewinds = new ArrayList<>();
    public final List<Stop> stops = new ArrayList<>();
    public final List<Code> codes = new ArrayList<>();
    public final List<ClockJump> clockJumps = new ArrayList<>();

    /** When each producer with a transaction checker ran. */
    public final List<Period> checkers = new ArrayList<>();

    private final List<String> lines = new ArrayList<>();
    private final Map<String, Send> latestSends = new HashMap<>();
    private final long startNanos = Simulator.get().nanos();
    private Consumer<String> auditListener = line -> {};

    /** A broker has accepted a send that a user began after its revocation. */
    public record Admission(Command revocation, String server, String group, double time) {}

    /** The wall clocks of a broker group have moved by some seconds. */
    public record ClockJump(String group, int seconds, double time) {}

    /** A broker has gone back to a snapshot. */
    public record Rewind(String server, String group, double snapshotTime, double time) {}

    /** The operator has stopped a broker group's master, because a command has asked for its restart. */
    public record Stop(String group, double time) {}

    /** Seconds since the start of the run. */
    public double now() {
        return (Simulator.get().nanos() - startNanos) / 1e9;
    }

    public void note(String text) {
        lines.add(String.format(Locale.ROOT, "%9.3f %s", now(), text.strip().replace("\n", "\n          ")));
    }

    /** Replaces the listener for the lines of all servers' audit logs. */
    public void onAudit(Consumer<String> listener) {
        auditListener = listener;
    }

    public void audited(String line) {
        auditListener.accept(line);
    }

    /** The steps, the commands' output and the servers' logs, in the order of time. */
    public List<String> lines() {
        return lines;
    }

    /** The time of each line, and the time and outcome of each send and delivery, in the order of time. */
    public List<String> trace() {
        return Stream.of(
                        lines.stream().map(line -> line.split("(?<=\\d) ", 2)[0]),
                        sends.stream().map(send -> String.format(Locale.ROOT, "%13.7f %s", send.end(), send.queue())),
                        readings.stream()
                                .flatMap(reading -> reading.processed.entrySet().stream())
                                .map(done ->
                                        String.format(Locale.ROOT, "%13.7f %d", done.getValue(), done.getKey().id)))
                .flatMap(Function.identity())
                .sorted()
                .toList();
    }

    public Send beginSend(String client, int process, String topic, String key) {
        Send send = new Send(sends.size(), now(), client, process, topic, key);
        sends.add(send);
        if (key != null) {
            latestSends.put(key, send);
        }
        return send;
    }

    /** Whether some producer waits for a send of this key. */
    public boolean isSending(String key) {
        return latestSends.containsKey(key)
                && Double.isInfinite(latestSends.get(key).end());
    }

    /** The queue is null for a one-way send. */
    public void sent(Send send, MessageQueue queue) {
        send.finish(now(), queue, null);
    }

    public void failed(Send send, Throwable cause) {
        send.finish(now(), null, cause.toString().lines().findFirst().orElseThrow());
    }

    /** The send of a message with this body. The probes of revoked users have none. */
    public Optional<Send> sendOf(String body) {
        return Character.isDigit(body.charAt(0)) ? Optional.of(sends.get(Integer.parseInt(body))) : Optional.empty();
    }

    public Reading beginReading(Subscription subscription) {
        List<Reading> earlier = readings.stream()
                .filter(reading -> reading.group.equals(subscription.group()))
                .toList();
        earlier.forEach(reading -> reading.endAt(now()));
        Reading reading = new Reading(now(), subscription, !earlier.isEmpty());
        readings.add(reading);
        return reading;
    }

    public Period beginPeriod() {
        return new Period(now());
    }

    public MemberEvent beginMemberEvent(Reading reading, Verb kind, int process) {
        MemberEvent event = new MemberEvent(now(), kind, process);
        reading.memberEvents.add(event);
        return event;
    }

    public Delivery beginDelivery(Reading reading, Send send, int process) {
        Delivery delivery = new Delivery(now(), send, process);
        reading.deliveries.computeIfAbsent(send, first -> new ArrayList<>()).add(delivery);
        return delivery;
    }

    public void finish(Reading reading, Delivery delivery, boolean hasFailed) {
        delivery.endAt(now());
        if (hasFailed) {
            delivery.fail();
        } else {
            reading.processed.putIfAbsent(delivery.send, now());
        }
    }

    public Outage beginOutage(Verb kind, String server, String group, boolean wasMaster, String peerGroup) {
        Outage outage = new Outage(now(), kind, server, group, wasMaster, peerGroup);
        outages.add(outage);
        return outage;
    }

    public Command beginCommand(String line) {
        Command command = new Command(now(), line);
        commands.add(command);
        return command;
    }

    /** The commands that begin with these words. */
    public Stream<Command> commands(String words) {
        return commands.stream().filter(command -> command.is(words));
    }

    /** Whether some producer could answer transaction checks throughout a period. */
    public boolean hadChecker(double from, double to) {
        return checkers.stream().anyMatch(period -> period.start() <= from && period.end() >= to);
    }

    public boolean hadOutage(double from, double to, Predicate<Outage> kind) {
        return outages.stream().anyMatch(outage -> outage.overlaps(from, to) && kind.test(outage));
    }
}
