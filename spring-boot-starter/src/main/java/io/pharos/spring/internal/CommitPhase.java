package io.pharos.spring.internal;

import org.springframework.transaction.support.AbstractPlatformTransactionManager;

/**
 * Distinguishes a commit from a rollback in the callbacks of a synchronization. The callbacks themselves cannot: Spring
 * reports a rollback after a commit that has thrown, and skips {@code beforeCommit} for a synchronization that is
 * registered during that phase, as by a {@code BEFORE_COMMIT} event listener.
 */
public final class CommitPhase {
    private static final String MANAGER = AbstractPlatformTransactionManager.class.getName();

    private CommitPhase() {}

    /** False only if Spring is certainly rolling back instead of committing. A change in Spring errs on the safe side. */
    public static boolean mayHaveBegun() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(frame -> frame.getClassName().equals(MANAGER))
                        .map(StackWalker.StackFrame::getMethodName)
                        .filter(method -> method.startsWith("process"))
                        .findFirst())
                .filter("processRollback"::equals)
                .isEmpty();
    }
}
