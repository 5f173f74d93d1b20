package io.pharos.spring.internal.listener;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.convert.ConversionService;
import org.springframework.util.function.SingletonSupplier;

/**
 * What {@code @Header} parameters need from the application context.
 *
 * @param evaluator resolves the placeholders and expressions of an attribute
 */
record HeaderConversion(Function<String, @Nullable Object> evaluator, Supplier<ConversionService> service) {
    /** The application's converter and formatter beans apply. They are created only if a listener reads a header. */
    HeaderConversion(Function<String, @Nullable Object> evaluator, ListableBeanFactory beans) {
        this(evaluator, SingletonSupplier.of(() -> serviceOf(beans))::obtain);
    }

    private static ConversionService serviceOf(ListableBeanFactory beans) {
        ApplicationConversionService service = new ApplicationConversionService();
        // By default, Spring would read a list of numbers.
        service.addConverter(String.class, byte[].class, text -> text.getBytes(UTF_8));
        service.addConverter(String.class, ByteBuffer.class, UTF_8::encode);
        ApplicationConversionService.addBeans(service, beans);
        return service;
    }
}
