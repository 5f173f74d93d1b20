package io.pharos.protocol.internal.quota;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * DELETE_QUOTA (31121): removes limits of a subject. It succeeds if they do not exist.
 *
 * @param limits empty for all that the subject can have
 */
public record DeleteQuota(QuotaSubject subject, Set<Limit> limits) implements DeclaredRequest {
    public static final RequestSpec<DeleteQuota> SPEC = new RequestSpec<>(31_121, "DELETE_QUOTA", DeleteQuota::decode);

    public DeleteQuota {
        limits = Collections.unmodifiableSet(limits.isEmpty() ? Limit.allOf(subject.kind()) : EnumSet.copyOf(limits));
    }

    private static DeleteQuota decode(Command command) {
        FieldReader fields = new FieldReader("DELETE_QUOTA", command.ext());
        String keys = fields.optionalText("limits");
        return new DeleteQuota(
                new QuotaSubject(QuotaSubject.Kind.of(fields.text("kind")), fields.text("name")),
                keys == null || keys.isEmpty()
                        ? Set.of()
                        : Stream.of(keys.split(",", -1)).map(Limit::of).collect(Collectors.toSet()));
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("kind", subject.kind().key())
                .put("name", subject.name())
                .put("limits", limits.stream().map(Limit::key).collect(Collectors.joining(",")))
                .build();
    }
}
