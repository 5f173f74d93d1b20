package io.pharos.spring.internal.listener;

import java.lang.reflect.Method;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;

/** Fails the messages of an {@code @Async} listener that throws. Spring itself only logs the exception. Thread-safe. */
final class AsyncFailures implements MethodInterceptor {
    private AsyncFailures() {}

    /** Intercepts the method right after its switch to another thread, and thus outside its transaction and other advice. */
    static void report(Object bean, Method method) {
        for (Object proxy = bean; proxy instanceof Advised advised; proxy = AopProxyUtils.getSingletonTarget(proxy)) {
            Advisor[] advisors = advised.getAdvisors();
            for (int i = 0; i < advisors.length; i++) {
                if (advisors[i] instanceof AsyncAnnotationAdvisor && !advised.isFrozen()) {
                    NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor(new AsyncFailures());
                    advisor.setMappedName(method.getName());
                    advised.addAdvisor(i + 1, advisor);
                    return;
                }
            }
        }
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        try {
            return invocation.proceed();
        } catch (Throwable failure) {
            for (Object argument : invocation.getArguments()) {
                if (argument instanceof TransactionalAcknowledgment acknowledgment) {
                    acknowledgment.nack(failure);
                }
            }
            throw failure;
        }
    }
}
