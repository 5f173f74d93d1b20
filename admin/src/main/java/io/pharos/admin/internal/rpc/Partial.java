package io.pharos.admin.internal.rpc;

import io.pharos.protocol.frame.ResponseCode;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Data from several servers. It is incomplete if there are failures. */
public record Partial<T>(T value, List<Outcome> failures) {
    public <R> Partial<R> map(Function<T, R> mapper) {
        return new Partial<>(mapper.apply(value), failures);
    }

    /** The same data with additional failures. */
    public Partial<T> plus(List<Outcome> more) {
        return new Partial<>(
                value,
                Stream.concat(failures.stream(), more.stream()).distinct().toList());
    }

    /** The same data without the failures of some servers. */
    public Partial<T> ignoring(List<String> targets) {
        return new Partial<>(
                value,
                failures.stream()
                        .filter(failure -> !targets.contains(failure.target()))
                        .toList());
    }

    /** Throws if any server failed. */
    public void requireComplete() {
        if (!failures.isEmpty()) {
            throw new AdminException(
                    AdminException.Kind.UNREACHABLE,
                    failures.stream().allMatch(Outcome::isDenial) ? ResponseCode.NO_PERMISSION : AdminException.NO_CODE,
                    failures.stream().map(Outcome::detail).collect(Collectors.joining("; ")));
        }
    }
}
