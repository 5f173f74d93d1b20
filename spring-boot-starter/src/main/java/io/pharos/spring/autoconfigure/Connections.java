package io.pharos.spring.autoconfigure;

import io.pharos.admin.PharosAdmin;
import io.pharos.client.ClientBuilder;
import io.pharos.client.PharosClient;
import io.pharos.client.producer.Producer;
import io.pharos.spring.PharosConnections;
import io.pharos.spring.PharosMessageConverter;
import io.pharos.spring.PharosTemplate;
import io.pharos.spring.internal.PharosProperties;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;

/** The default connection's beans, and the clients of the named connections. Producers and admins start on first use. */
final class Connections implements PharosConnections, DisposableBean {
    private final PharosProperties properties;
    private final ConnectionSettings settings;
    private final BeanFactory beans;
    private final SortedMap<String, PharosClient> clients = new TreeMap<>();
    private final Map<String, PharosTemplate> templates = new ConcurrentHashMap<>();
    private final Map<String, PharosAdmin> admins = new ConcurrentHashMap<>();

    Connections(
            PharosProperties properties,
            ConnectionSettings settings,
            BeanFactory beans,
            PharosClient defaultClient,
            Function<String, ClientBuilder> builders) {
        this.properties = properties;
        this.settings = settings;
        this.beans = beans;
        // All settings are checked before the first client has threads.
        Map<String, ClientBuilder> named = new TreeMap<>();
        properties.connections().keySet().forEach(name -> named.put(name, builders.apply(name)));
        clients.put("", defaultClient);
        named.forEach((name, builder) -> clients.put(name, builder.connect()));
    }

    @Override
    public Set<String> names() {
        return Collections.unmodifiableSet(clients.keySet());
    }

    @Override
    public PharosClient client(String name) {
        PharosClient client = clients.get(name);
        if (client == null) {
            throw new IllegalArgumentException("there is no connection [" + name + "]; define it in pharos.connections."
                    + name + ", or use one of " + properties.connections().keySet());
        }
        return client;
    }

    @Override
    public PharosTemplate template(String name) {
        PharosClient client = client(name);
        PharosMessageConverter converter = beans.getBean(PharosMessageConverter.class);
        // A PharosTemplate bean of the application may belong to another connection.
        return name.isEmpty()
                ? new PharosTemplate(beans.getBean(Producer.class), converter)
                : templates.computeIfAbsent(
                        name,
                        _ -> new PharosTemplate(
                                Producers.builder(client, properties.producer()).start(), converter));
    }

    @Override
    public PharosAdmin admin(String name) {
        PharosClient unused = client(name);
        return name.isEmpty()
                ? beans.getBean(PharosAdmin.class)
                : admins.computeIfAbsent(name, same -> settings.admin(name).connect());
    }

    @Override
    public void destroy() {
        admins.values().forEach(PharosAdmin::close);
        properties.connections().keySet().forEach(name -> client(name).close());
    }
}
