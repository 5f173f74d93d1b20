package io.pharos.spring.autoconfigure;

import io.pharos.client.ClientBuilder;
import io.pharos.client.PharosClient;
import io.pharos.client.metrics.ClientMetrics;
import io.pharos.client.producer.Producer;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.spring.PharosClientCustomizer;
import io.pharos.spring.PharosMessageConverter;
import io.pharos.spring.PharosTemplate;
import io.pharos.spring.internal.PharosProperties;
import io.pharos.spring.internal.listener.LateBeans;
import io.pharos.spring.internal.listener.ListenerRegistry;
import io.pharos.spring.internal.listener.ListenerScanner;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ResourceLoader;

/** Creates the client, producer, template and listeners. An application's own bean replaces any of the first three. */
@AutoConfiguration
@EnableConfigurationProperties(PharosProperties.class)
@Import({JsonConfiguration.class, MetricsConfiguration.class, HealthConfiguration.class})
public final class PharosAutoConfiguration {
    PharosAutoConfiguration(ConfigurableEnvironment environment) {
        PropertyCheck.run(environment);
    }

    @Bean
    @ConditionalOnMissingBean
    PharosClient pharosClient(
            PharosProperties properties,
            Environment environment,
            ResourceLoader resources,
            ObjectProvider<ClientMetrics> metrics,
            ObjectProvider<PharosClientCustomizer> customizers) {
        ClientBuilder builder = Builders.client(
                properties, environment.getProperty("spring.application.name", ""), new PemFiles(resources));
        metrics.ifAvailable(builder::metrics);
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        return builder.connect();
    }

    @Bean
    DeferredChecker pharosDeferredChecker(ObjectProvider<TransactionChecker> checker) {
        return new DeferredChecker(checker);
    }

    /** Never lazy, because it receives the checks of transactions that an earlier process left open. */
    @Bean
    @Lazy(false)
    @ConditionalOnMissingBean
    Producer pharosProducer(
            PharosClient client,
            PharosProperties properties,
            DeferredChecker checker,
            ConfigurableListableBeanFactory beans) {
        boolean transactional = beans.getBeanNamesForType(TransactionChecker.class, true, false).length > 0;
        return Builders.producer(client, properties.producer(), transactional ? checker::check : null)
                .start();
    }

    @Bean
    @ConditionalOnMissingBean
    PharosTemplate pharosTemplate(Producer producer, PharosMessageConverter converter) {
        return new PharosTemplate(producer, converter);
    }

    @Bean
    static LateBeans pharosLateBeans() {
        return new LateBeans();
    }

    @Bean
    ListenerRegistry pharosListenerRegistry(
            LateBeans lateBeans,
            ConfigurableListableBeanFactory beans,
            PharosProperties properties,
            PharosClient client,
            PharosMessageConverter converter,
            ObjectProvider<ClientMetrics> metrics) {
        return new ListenerRegistry(
                lateBeans,
                new ListenerScanner(
                        beans,
                        properties.listener(),
                        client,
                        converter,
                        metrics.getIfAvailable(() -> ClientMetrics.NONE)));
    }
}
