package io.pharos.app.generated.step;

import io.pharos.app.generated.model.QueueRef;

/**
 * One action of an application, an operator or a machine. It is an immutable value that does not depend on any response,
 * so that any step can be removed from a program.
 */
public interface Step {
    /** Says what the step does. */
    String sentence();

    /** An impossible step is skipped. */
    boolean isPossible(World world);

    /** Acts on the servers, and tells the model what they have responded. */
    void run(World world);

    /** The topic that the step concerns; null if it can concern any. */
    default String topic() {
        return null;
    }

    /** The consumer group that the step concerns; null if it can concern any. */
    default String group() {
        return null;
    }

    /** A step in one queue. */
    interface InQueue extends Step {
        QueueRef queue();

        @Override
        default String topic() {
            return queue().topic();
        }
    }

    /** A step that adds messages to a queue at once. */
    interface Sending extends InQueue {}

    /** A step in which a group receives messages of a queue. */
    interface Reading extends InQueue {}
}
