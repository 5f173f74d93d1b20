package io.pharos.spring.test;

import io.pharos.client.internal.Namespace;
import io.pharos.junit.PharosExtension;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/** Starts the servers of one application context. Spring shares a context among tests with equal customizers. */
record EmbeddedPharosCustomizer(EmbeddedPharos annotation) implements ContextCustomizer {
    private static final String NAME = "embeddedPharos";
    private static final Pattern CONNECTION_ADDRESS =
            Pattern.compile("(?i)pharos[._]connections[._]([^._]+)[._]name[-_]?server.*");
    private static final Set<String> TEST_SOURCES = Set.of("Inlined Test Properties", "Dynamic Test Properties");

    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        ConfigurableEnvironment environment = context.getEnvironment();
        PharosExtension servers = new PharosExtension();
        pairs("brokerProperties", annotation.brokerProperties(), environment).forEach(servers::withSetting);
        Map<String, String> attributes = pairs("topicAttributes", annotation.topicAttributes(), environment);
        Namespace namespace = new Namespace(environment.getProperty("pharos.namespace", ""));
        for (String topic : annotation.topics()) {
            servers.withTopic(
                    namespace.wrap(environment.resolveRequiredPlaceholders(topic)), annotation.queues(), attributes);
        }
        // It comes first, so that no profile or environment variable can point a test at a real cluster.
        Map<String, Object> addresses = new HashMap<>();
        addresses.put(annotation.nameServerProperty(), servers.nameServer());
        for (String connection : connectionsWithOwnCluster(environment)) {
            addresses.put("pharos.connections." + connection + ".name-server", servers.nameServer());
        }
        environment.getPropertySources().addFirst(new MapPropertySource(NAME, addresses));
        DefaultSingletonBeanRegistry beans = (DefaultSingletonBeanRegistry) context.getBeanFactory();
        beans.registerSingleton(NAME, servers);
        // Beans are destroyed in reverse order, so the application's clients close while the servers still run.
        beans.registerDisposableBean(NAME, servers::stop);
    }

    /** Leaves out those whose address the test sets itself. */
    private static Set<String> connectionsWithOwnCluster(ConfigurableEnvironment environment) {
        Set<String> names = new HashSet<>();
        Set<String> setByTest = new HashSet<>();
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> listed) {
                Stream.of(listed.getPropertyNames())
                        .map(CONNECTION_ADDRESS::matcher)
                        .filter(Matcher::matches)
                        .map(match -> match.group(1).toLowerCase(Locale.ROOT))
                        .forEach((TEST_SOURCES.contains(source.getName()) ? setByTest : names)::add);
            }
        }
        names.removeAll(setByTest);
        return names;
    }

    private static Map<String, String> pairs(String attribute, String[] entries, ConfigurableEnvironment environment) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String entry : entries) {
            String[] pair = environment.resolveRequiredPlaceholders(entry).split("=", 2);
            if (pair.length < 2) {
                throw new IllegalArgumentException(
                        "@EmbeddedPharos has [" + entry + "] in " + attribute + "; write key=value");
            }
            pairs.put(pair[0].strip(), pair[1].strip());
        }
        return pairs;
    }
}
