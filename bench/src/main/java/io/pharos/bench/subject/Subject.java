package io.pharos.bench.subject;

import java.io.IOException;
import java.util.List;

/** A system, or a way to use one, that is compared with others in turns. */
public interface Subject {
    /** Its name in the results. */
    String label();

    /** Called before each of its turns. */
    default void resume() throws IOException {}

    /** Called before the first turn of any subject, and after each of its own, so that it does not disturb the others. */
    default void suspend() throws IOException {}

    /** The processes whose JIT compilers a warm-up may wait for. */
    default List<Long> compilingPids() {
        return List.of();
    }
}
