package io.pharos.interop.program;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The failures that are excused, because they show on Apache RocketMQ too and no broker can avoid them. */
enum ClientBug {
    ;

    final Program example;
    private final Predicate<Result> explains;

    ClientBug(Program example, Predicate<Result> explains) {
        this.example = example;
        this.explains = explains;
    }

    static Optional<ClientBug> of(Result result) {
        return Stream.of(values())
                .filter(bug -> result.violation().isPresent() && bug.explains.test(result))
                .findFirst();
    }
}
