package io.pharos.server;

import io.pharos.server.http.Check;
import java.util.List;

/** The health and readiness state of a server, for probes. Thread-safe. */
public final class Vitals {
    private volatile State state = State.notReady(Phase.STARTING);

    /**
     * Marks the server as serving.
     *
     * @param readiness whether peers should be sent to this server
     * @param pulses the liveness checks of its essential threads
     */
    public void serving(Check readiness, List<Pulse> pulses) {
        state = new State(Phase.SERVING, readiness, List.copyOf(pulses));
    }

    /** Marks the server as stopping, and therefore not ready. */
    public void stopping() {
        state = State.notReady(Phase.STOPPING);
    }

    /**
     * Whether the essential threads respond. A server that is starting or stopping counts as healthy, so that it is not
     * restarted.
     */
    public Check.Verdict health() {
        State current = state;
        for (Pulse pulse : current.pulses()) {
            String problem = pulse.problem();
            // During shutdown the threads end one after another, which is not a failure.
            if (problem != null && state.phase() == Phase.SERVING) {
                return Check.Verdict.bad(problem);
            }
        }
        return Check.Verdict.good(current.phase() == Phase.SERVING ? "ok" : current.phase().sentence);
    }

    /** Whether peers should be sent here. */
    public Check.Verdict readiness() {
        return state.readiness().look();
    }

    private enum Phase {
        STARTING("starting: loading files, requests are not served yet"),
        SERVING("serving"),
        STOPPING("stopping: finishing accepted requests, new ones are rejected");

        private final String sentence;

        Phase(String sentence) {
            this.sentence = sentence;
        }
    }

    /** The state from which probes are served. */
    private record State(Phase phase, Check readiness, List<Pulse> pulses) {
        static State notReady(Phase phase) {
            return new State(phase, () -> Check.Verdict.bad(phase.sentence), List.of());
        }
    }
}
