package io.pharos.spring.internal.json;

import java.lang.reflect.Type;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.DatabindContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.PolymorphicTypeValidator;
import tools.jackson.databind.util.RawValue;

/** Converts with Jackson 3, which Spring Boot 4 uses. */
public final class Jackson3Converter extends JsonConverter {
    private final JsonMapper mapper;

    public Jackson3Converter(JsonMapper template) {
        AnnotationIntrospector own = template.deserializationConfig().getAnnotationIntrospector();
        mapper = template.rebuild()
                .annotationIntrospector(AnnotationIntrospector.pair(new Jackson2Names(own), own))
                // Otherwise a final list with a getter is written, and then silently stays empty.
                .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
                .deactivateDefaultTyping()
                .polymorphicTypeValidator(new NoClassNames())
                .build();
    }

    @Override
    Reader readerFor(Type type) {
        ObjectReader reader =
                mapper.readerFor(mapper.constructType(type)).with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        return reader::readValue;
    }

    @Override
    byte[] write(Object payload) {
        return mapper.writeValueAsBytes(payload);
    }

    @Override
    Object rawJson(Object value) {
        return new RawValue(mapper.writer().withoutRootName().writeValueAsString(value));
    }

    /** Refuses a name before its class is loaded. */
    private static final class NoClassNames extends PolymorphicTypeValidator.Base {
        private static final long serialVersionUID = 1L;

        @Override
        public Validity validateSubClassName(DatabindContext context, JavaType baseType, String name) {
            return Validity.DENIED;
        }
    }
}
