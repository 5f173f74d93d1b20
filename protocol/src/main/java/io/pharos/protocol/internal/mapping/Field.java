package io.pharos.protocol.internal.mapping;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Describes a record component as a header field or a JSON member. A component needs it only where the defaults do not
 * fit. A {@code @Nullable} component is optional, and is not written when it is null.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Field {
    /** The name on the wire; by default, that of the component. */
    String value() default "";

    /** The smallest number that a header field may have. */
    long min() default Long.MIN_VALUE;

    /** The largest number that a header field may have. */
    long max() default Long.MAX_VALUE;

    /** The length limit of an optional header field or a JSON string, in characters. */
    int maxLength() default Integer.MAX_VALUE;

    /** Makes a header field optional, and gives the one value that it has when it is absent. */
    String[] orElse() default {};

    /** Whether a mandatory header field may be blank. */
    boolean mayBeBlank() default false;

    /** Whether false, an empty string or an empty collection is left out. */
    boolean omitEmpty() default false;

    /** The member that this one follows in JSON that is otherwise in alphabetical order. */
    String after() default "";

    /** Whether the members of this nested record belong to the enclosing JSON object. */
    boolean inline() default false;
}
