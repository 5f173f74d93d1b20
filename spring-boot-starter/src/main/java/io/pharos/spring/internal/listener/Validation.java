package io.pharos.spring.internal.listener;

import io.pharos.client.message.ReceivedMessage;
import io.pharos.spring.MessageConversionException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.validation.BeanPropertyBindingResult;
import org.springframework.validation.FieldError;
import org.springframework.validation.ObjectError;
import org.springframework.validation.ValidationUtils;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.ValidationAnnotationUtils;

/** Validates a payload whose parameter has {@code @Valid} or {@code @Validated}. A collection is validated by its elements. */
final class Validation {
    private Validation() {}

    /** Adds the validation, if the parameter asks for it. Throws {@link IllegalArgumentException} if nothing can validate. */
    static Function<ReceivedMessage, Object> around(
            Function<ReceivedMessage, Object> reader,
            MethodParameter parameter,
            ResolvableType type,
            ListableBeanFactory beans) {
        for (Annotation annotation : annotationsOf(parameter)) {
            Object[] groups = ValidationAnnotationUtils.determineValidationHints(annotation);
            if (groups != null) {
                boolean isCollection = Collection.class.isAssignableFrom(type.toClass());
                Validator validator =
                        validator((isCollection ? type.asCollection().getGeneric() : type).toClass(), beans);
                return reader.andThen(payload -> {
                    for (Object value : isCollection ? (Collection<?>) payload : List.of(payload)) {
                        validate(validator, value, groups);
                    }
                    return payload;
                });
            }
        }
        return reader;
    }

    /** Also those of a type argument, as in {@code List<@Valid Order>}. */
    private static List<Annotation> annotationsOf(MethodParameter parameter) {
        List<Annotation> all = new ArrayList<>(List.of(parameter.getParameterAnnotations()));
        addOfTypeArguments(parameter.getParameter().getAnnotatedType(), all);
        return all;
    }

    private static void addOfTypeArguments(AnnotatedType type, List<Annotation> all) {
        if (type instanceof AnnotatedParameterizedType generic) {
            for (AnnotatedType argument : generic.getAnnotatedActualTypeArguments()) {
                all.addAll(List.of(argument.getAnnotations()));
                addOfTypeArguments(argument, all);
            }
        }
    }

    private static Validator validator(Class<?> type, ListableBeanFactory beans) {
        ObjectProvider<Validator> provider = beans.getBeanProvider(Validator.class);
        return Stream.concat(Stream.ofNullable(provider.getIfUnique()), provider.orderedStream())
                .filter(validator -> validator.supports(type))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no Validator bean supports " + type.getName()
                        + "; add spring-boot-starter-validation, or remove the validation annotation"));
    }

    /** The error leaves out the rejected values, which a dead letter's cause and the log would show. */
    private static void validate(Validator validator, @Nullable Object payload, Object[] groups) {
        if (payload == null) {
            throw new MessageConversionException("the payload is invalid: it has a null element", null);
        }
        BeanPropertyBindingResult result = new BeanPropertyBindingResult(payload, "payload");
        ValidationUtils.invokeValidator(validator, payload, result, groups);
        if (result.hasErrors()) {
            String errors = result.getAllErrors().stream()
                    .map(Validation::describe)
                    .sorted()
                    .collect(Collectors.joining(", "));
            throw new MessageConversionException("the payload is invalid: " + errors, null);
        }
    }

    private static String describe(ObjectError error) {
        String reason = error.getDefaultMessage() != null ? error.getDefaultMessage() : error.getCode();
        return (error instanceof FieldError field ? field.getField() + " " : "") + reason;
    }
}
