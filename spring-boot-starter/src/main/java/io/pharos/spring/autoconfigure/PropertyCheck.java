package io.pharos.spring.autoconfigure;

import io.pharos.spring.internal.PharosProperties;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.Assert;
import org.springframework.util.unit.DataSize;

/**
 * Finds the mistakes that Boot's binder accepts: a misspelled environment variable or system property, and a number
 * whose unit is missing.
 */
final class PropertyCheck {
    private static final Logger LOG = LoggerFactory.getLogger(PropertyCheck.class);
    private static final Pattern OURS = Pattern.compile("(?i)pharos[._-].*");
    private static final Pattern LIST_INDEX = Pattern.compile("(\\[\\d+]|_\\d+_?)$");

    private static final Pattern CONNECTION_NAME = Pattern.compile("(?i)(?<=^pharos[._]connections[._])[^._]+");
    private static final String ANY_CONNECTION = "any";

    /** Ignoring such a name could leave a connection without TLS or credentials. */
    private static final Pattern SECURITY =
            Pattern.compile("(?i)pharos[._-]+(tls|ssl|tsl|connections?[._]|acces+[._-]?key|secret[._-]?key).*");

    /** The servers read it, and may share their environment with an application. */
    private static final String SERVER_VARIABLE = "PHAROS_TLS_KEY_PASSWORD";

    /** Boot reads it as milliseconds or bytes, which is rarely what such a small number means. */
    private static final Pattern SMALL_NUMBER = Pattern.compile("\\+?0*[1-9]\\d{0,2}");

    /** The type of each property, by its canonical name. */
    private final Map<String, Class<?>> types = new HashMap<>();

    private PropertyCheck() {
        collect("pharos", PharosProperties.class);
        collect("pharos.connections." + ANY_CONNECTION, PharosProperties.Connection.class);
    }

    /** Throws {@link IllegalStateException} with the cause and the remedy. */
    static void run(ConfigurableEnvironment environment) {
        PropertyCheck check = new PropertyCheck();
        check.checkNames(environment);
        check.checkUnits(Binder.get(environment));
    }

    private void collect(String prefix, Class<?> type) {
        for (RecordComponent component : type.getRecordComponents()) {
            String name = prefix + "." + DataObjectPropertyName.toDashedForm(component.getName());
            if (component.getType().isRecord()) {
                collect(name, component.getType());
            } else if (component.getType() != Map.class) {
                types.put(name, component.getType());
            }
        }
    }

    /** Other unknown names only cause a warning, because the launcher and Kubernetes set variables with our prefix too. */
    private void checkNames(ConfigurableEnvironment environment) {
        Set<String> unknown = new TreeSet<>();
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> listed) {
                for (String name : listed.getPropertyNames()) {
                    if (OURS.matcher(name).matches()
                            && !isKnown(name, source instanceof SystemEnvironmentPropertySource)) {
                        unknown.add(name);
                    }
                }
            }
        }
        unknown.remove(SERVER_VARIABLE);
        for (String name : unknown) {
            Assert.state(
                    !SECURITY.matcher(name).matches(),
                    name + " is not a property of the Pharos starter; use pharos.tls-ca, pharos.tls-certificate,"
                            + " pharos.tls-key, pharos.ssl-bundle, pharos.tls-verify-host-name, pharos.access-key,"
                            + " pharos.secret-key, or a property of pharos.connections.NAME from the manual");
        }
        if (!unknown.isEmpty()) {
            LOG.warn("unknown properties ignored, check their spelling names=[{}]", String.join(", ", unknown));
        }
    }

    private boolean isKnown(String written, boolean isVariable) {
        String name = CONNECTION_NAME
                .matcher(LIST_INDEX.matcher(written).replaceFirst(""))
                .replaceFirst(ANY_CONNECTION);
        ConfigurationPropertyName adapted = ConfigurationPropertyName.adapt(name, '.');
        String variable = name.toLowerCase(Locale.ROOT).replace('.', '_').replace('-', '_');
        return types.keySet().stream()
                .anyMatch(known -> adapted.equals(ConfigurationPropertyName.of(known))
                        || (isVariable && isVariableOf(known, variable)));
    }

    /** Boot accepts both PHAROS_TLSCA and PHAROS_TLS_CA. */
    private static boolean isVariableOf(String property, String variable) {
        String joined = property.replace('.', '_');
        return variable.equals(joined.replace("-", "")) || variable.equals(joined.replace('-', '_'));
    }

    private void checkUnits(Binder binder) {
        types.forEach((name, type) -> {
            if (type == Duration.class) {
                requireUnit(binder, name, "s", "ms");
            } else if (type == DataSize.class) {
                requireUnit(binder, name, "MB", "B");
                binder.bind(name, DataSize.class).ifBound(size -> {
                    if (size.toBytes() > PharosProperties.bytes(size)) {
                        LOG.warn("size lowered to the maximum of 2 GiB property=[{}]", name);
                    }
                });
            }
        });
    }

    private static void requireUnit(Binder binder, String name, String likely, String boots) {
        binder.bind(name, String.class)
                .map(String::strip)
                .ifBound(value -> Assert.state(
                        !SMALL_NUMBER.matcher(value).matches(),
                        name + " is [" + value + "], which has no unit; write " + value + likely + " or " + value
                                + boots));
    }
}
