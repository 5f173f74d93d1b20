package io.pharos.spring.autoconfigure;

import io.pharos.spring.PharosConnections;
import io.pharos.spring.internal.PharosProperties;
import io.pharos.spring.internal.listener.ListenerRegistry;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Adds the health indicator {@code pharos}. Boot 3 and 4 have its types and its condition in different packages. */
@Configuration(proxyBeanMethods = false)
@Conditional(HealthConfiguration.Enabled.class)
final class HealthConfiguration {
    private static final String NAME = "pharosHealthIndicator";

    /** Reads the properties as Boot does for its own indicators. */
    static final class Enabled implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            Environment environment = context.getEnvironment();
            Boolean own = environment.getProperty("management.health.pharos.enabled", Boolean.class);
            return own != null
                    ? own
                    : !Boolean.FALSE.equals(
                            environment.getProperty("management.health.defaults.enabled", Boolean.class));
        }
    }

    @Bean
    HealthCheck pharosHealthCheck(
            PharosConnections connections, PharosProperties properties, ListenerRegistry listeners) {
        return new HealthCheck(connections, properties, listeners);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    static final class Boot3 {
        @Bean(NAME)
        @ConditionalOnMissingBean(name = NAME)
        org.springframework.boot.actuate.health.HealthIndicator indicator(HealthCheck check) {
            return () -> {
                HealthCheck.Result result = check.run();
                return org.springframework.boot.actuate.health.Health.status(result.status())
                        .withDetails(result.details())
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    static final class Boot4 {
        @Bean(NAME)
        @ConditionalOnMissingBean(name = NAME)
        HealthIndicator indicator(HealthCheck check) {
            return () -> {
                HealthCheck.Result result = check.run();
                return Health.status(result.status())
                        .withDetails(result.details())
                        .build();
            };
        }
    }
}
