package io.pharos.spring.internal.json;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;

/**
 * Lets Jackson 3 also read the names that Jackson 2 writes: an enum constant's name instead of its {@code toString()},
 * and a getter's name with all its leading capitals in lower case, such as {@code xcoord} for {@code getXCoord}.
 */
final class Jackson2Names extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1L;
    private static final Pattern CAPITALS = Pattern.compile("(\\p{L}\\p{Lu}+)(.*)");

    /** The application's introspector, whose aliases stay valid. */
    private final AnnotationIntrospector own;

    Jackson2Names(AnnotationIntrospector own) {
        this.own = own;
    }

    @Override
    public void findEnumAliases(MapperConfig<?> config, AnnotatedClass type, Enum<?>[] constants, String[][] aliases) {
        for (int i = 0; i < constants.length; i++) {
            Stream<String> declared = aliases[i] == null ? Stream.empty() : Stream.of(aliases[i]);
            aliases[i] = Stream.concat(declared, Stream.of(constants[i].name())).toArray(String[]::new);
        }
    }

    @Override
    public @Nullable List<PropertyName> findPropertyAliases(MapperConfig<?> config, Annotated member) {
        String name = member instanceof AnnotatedParameter parameter
                ? own.findImplicitPropertyName(config, parameter)
                : member instanceof AnnotatedMethod ? member.getName().replaceFirst("^set", "") : member.getName();
        Matcher capitals = CAPITALS.matcher(Objects.requireNonNullElse(name, ""));
        if (!capitals.matches()) {
            return null;
        }
        List<PropertyName> aliases =
                new ArrayList<>(Objects.requireNonNullElse(own.findPropertyAliases(config, member), List.of()));
        aliases.add(PropertyName.construct(capitals.group(1).toLowerCase(Locale.ROOT) + capitals.group(2)));
        return aliases;
    }
}
