package io.pharos.admin.internal.restart;

import io.pharos.admin.internal.restart.Server.Role;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.protocol.internal.replication.Wire;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The progress of the latest {@code pharos restart}. The name servers store it, so any tool can show it and any host can
 * resume it.
 *
 * @param revision grows with each change, also from one restart to the next
 * @param steps in their order
 * @param detail what it does or waits for now, or why it failed
 */
public record RestartStatus(long revision, State state, Instant started, List<Step> steps, String detail) {
    static final String NAMESPACE = "PHAROS_RESTART";
    private static final String KEY = "status";

    /** How a restart stands. */
    public enum State {
        RUNNING,
        /** Its command has ended without a result. */
        INTERRUPTED,
        FAILED,
        DONE
    }

    /**
     * The restart of one server.
     *
     * @param server with its role when the restart began
     * @param run identifies its process before the restart; empty until the step begins
     */
    public record Step(Server server, String run, boolean done) {}

    /** Empty if the cluster was never restarted this way. Needs a majority of the name servers. */
    public static Optional<RestartStatus> read(AdminClient client) {
        return read(client, client.nameServers())
                .map(status -> status.state == State.RUNNING
                                && new Permits(client, client.nameServers())
                                        .live(RollingRestart.SCOPE)
                                        .isEmpty()
                        ? new RestartStatus(
                                status.revision, State.INTERRUPTED, status.started, status.steps, status.detail)
                        : status);
    }

    static Optional<RestartStatus> read(AdminClient client, List<String> nameServers) {
        return new SharedTable(client, nameServers, NAMESPACE)
                .read().stream()
                        .flatMap(table -> Stream.ofNullable(table.get(KEY)))
                        .map(text ->
                                AdminClient.decode("the key " + NAMESPACE + "/" + KEY, text, RestartStatus::decode))
                        .max(Comparator.comparingLong(RestartStatus::revision));
    }

    void write(AdminClient client, List<String> nameServers) {
        new SharedTable(client, nameServers, NAMESPACE).put(KEY, encode());
    }

    public long stepsDone() {
        return steps.stream().filter(Step::done).count();
    }

    RestartStatus with(State next, String text) {
        return new RestartStatus(revision + 1, next, started, steps, text.substring(0, Math.min(text.length(), 1_000)));
    }

    /** Adds a step for each server that has none. */
    RestartStatus including(List<Server> servers) {
        List<Step> next = new ArrayList<>(steps);
        for (Server server : servers) {
            if (steps.stream().noneMatch(step -> Addresses.same(step.server.address(), server.address()))) {
                next.add(new Step(server, "", false));
            }
        }
        return new RestartStatus(revision, state, started, List.copyOf(next), detail);
    }

    RestartStatus with(int index, Step step) {
        List<Step> next = new ArrayList<>(steps);
        next.set(index, step);
        return new RestartStatus(revision + 1, state, started, List.copyOf(next), detail);
    }

    String encode() {
        return Base64.getEncoder().encodeToString(Wire.encode(this, (self, out) -> {
            out.writeLong(revision);
            out.writeUTF(state.name());
            out.writeLong(started.toEpochMilli());
            Wire.writeList(steps, out, (step, to) -> {
                to.writeUTF(step.server.role().name());
                to.writeUTF(step.server.group());
                to.writeUTF(step.server.address());
                to.writeUTF(step.run);
                to.writeBoolean(step.done);
            });
            out.writeUTF(detail);
        }));
    }

    static RestartStatus decode(String text) {
        return Wire.decode(
                "restart status",
                ByteBuffer.wrap(Base64.getDecoder().decode(text)),
                in -> new RestartStatus(
                        in.readLong(),
                        State.valueOf(in.readUTF()),
                        Instant.ofEpochMilli(in.readLong()),
                        Wire.readList(
                                in,
                                from -> new Step(
                                        new Server(Role.valueOf(from.readUTF()), from.readUTF(), from.readUTF()),
                                        from.readUTF(),
                                        from.readBoolean())),
                        in.readUTF()));
    }
}
