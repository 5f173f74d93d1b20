package io.pharos.server;

import io.pharos.server.http.Check;
import java.util.List;

/** Whether a server works and whether it should be asked, for those who probe it. Thread-safe. */
public final class Vitals {
    private volatile State state = State.without(Phase.STARTING);

    /**
     * It answers requests from now on.
     *
     * @param readiness whether peers should be sent here
     * @param pulses of the threads without which nothing goes on
     */
    public void serving(Check readiness, List<Pulse> pulses) {
        state = new State(Phase.SERVING, readiness, List.copyOf(pulses));
    }

    /** It is about to end; nobody new should come. */
    public void stopping() {
        state = State.without(Phase.STOPPING);
    }

    /** Whether its threads get to work. A server that starts or stops is not to be restarted for it: that is good. */
    public Check.Verdict health() {
        State current = state;
        for (Pulse pulse : current.pulses()) {
            String problem = pulse.problem();
            // While it stops, one thread after the other ends.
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

    /** What probes are answered from. */
    private record State(Phase phase, Check readiness, List<Pulse> pulses) {
        static State without(Phase phase) {
            return new State(phase, () -> Check.Verdict.bad(phase.sentence), List.of());
        }
    }
}
