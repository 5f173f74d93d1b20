package io.pharos.spring.internal.listener;

import java.util.function.BiConsumer;
import org.springframework.beans.factory.config.BeanPostProcessor;

/** Reports beans as they are created, because the declared type of a lazy bean may not show its listeners. */
public final class LateBeans implements BeanPostProcessor {
    private volatile BiConsumer<String, Object> observer = (name, bean) -> {};

    void reportTo(BiConsumer<String, Object> value) {
        observer = value;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        observer.accept(beanName, bean);
        return bean;
    }
}
