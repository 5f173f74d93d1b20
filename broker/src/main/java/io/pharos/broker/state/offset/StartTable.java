package io.pharos.broker.state.offset;

import io.pharos.broker.state.position.Start;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The recorded starts, and their stored form. Its lines travel with those of {@link io.pharos.broker.state.position.HistoryFormat},
 * so an older build skips them. Thread-safe.
 *
 * <pre>
 * start LOG_OFFSET MILLIS LOCAL_MILLIS true|idle|false TOPIC&#64;GROUP
 * nostart TOPIC&#64;GROUP
 * </pre>
 */
final class StartTable {
    private final Map<GroupTopic, Start> starts = new ConcurrentHashMap<>();
    private final Consumer<String> log;

    /** {@code log} receives the lines that the other replicas need, in the order of the changes. */
    StartTable(Consumer<String> log) {
        this.log = log;
    }

    @Nullable
    Start find(GroupTopic key) {
        return starts.get(key);
    }

    int size() {
        return starts.size();
    }

    synchronized void put(GroupTopic key, Start start) {
        starts.put(key, start);
        log.accept(line(key, start));
    }

    /** The line also undoes a start that reaches the log only after the record of a deletion. */
    synchronized void removeIf(Predicate<GroupTopic> condition) {
        for (GroupTopic key : starts.keySet().stream().filter(condition).toList()) {
            starts.remove(key);
            log.accept("nostart " + key.key());
        }
    }

    /** The log has lost its records from an offset on, so the messages that replace them are newer than every start. */
    synchronized void rewind(long logEnd) {
        starts.replaceAll((key, start) -> start.logOffset() > logEnd
                ? new Start(logEnd, start.millis(), start.localMillis(), start.state())
                : start);
    }

    private static String line(GroupTopic key, Start start) {
        return "start " + start.logOffset() + " " + start.millis() + " " + start.localMillis() + " "
                + textOf(start.state()) + " " + key.key();
    }

    List<String> lines() {
        return starts.entrySet().stream()
                .map(entry -> line(entry.getKey(), entry.getValue()))
                .sorted()
                .toList();
    }

    /** Applies the lines that concern starts. */
    synchronized void apply(List<String> lines) {
        for (String line : lines) {
            String[] fields = line.split(" ", 6);
            GroupTopic key = GroupTopic.of(fields[fields.length - 1]);
            if (key != null && fields[0].equals("nostart")) {
                starts.remove(key);
            } else if (key != null && fields[0].equals("start") && fields.length == 6) {
                starts.put(
                        key,
                        new Start(
                                Long.parseLong(fields[1]),
                                Long.parseLong(fields[2]),
                                Long.parseLong(fields[3]),
                                stateOf(fields[4])));
            }
        }
    }

    private static String textOf(Start.State state) {
        return switch (state) {
            case BINDING -> "true";
            case IDLE -> "idle";
            case PROVISIONAL -> "false";
        };
    }

    private static Start.State stateOf(String text) {
        return switch (text) {
            case "true" -> Start.State.BINDING;
            case "idle" -> Start.State.IDLE;
            default -> Start.State.PROVISIONAL;
        };
    }

    synchronized void replace(List<String> lines) {
        starts.clear();
        apply(lines);
    }
}
