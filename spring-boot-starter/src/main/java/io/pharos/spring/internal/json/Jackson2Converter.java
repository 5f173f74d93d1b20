package io.pharos.spring.internal.json;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.PolymorphicTypeValidator;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.IOException;
import java.lang.reflect.Type;
import java.time.Month;

/** Converts with Jackson 2, which Spring Boot 3 uses. */
public final class Jackson2Converter extends JsonConverter {
    private final ObjectMapper mapper;

    public Jackson2Converter(ObjectMapper template) {
        mapper = new Copy(template).deactivateDefaultTyping().setPolymorphicTypeValidator(new NoClassNames());
        // A mapper that is set to write months as numbers reads them in its own way.
        if (template.valueToTree(Month.MARCH).toString().contains("MARCH")) {
            mapper.registerModule(new SimpleModule("pharos-months").setDeserializerModifier(new MonthNumbers()));
        }
    }

    /** A mapper with Spring Boot's defaults, for an application that has none. */
    public static ObjectMapper defaultMapper() {
        return JsonMapper.builder()
                .findAndAddModules()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                .build();
    }

    @Override
    Reader readerFor(Type type) {
        ObjectReader reader =
                mapper.readerFor(mapper.constructType(type)).with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        return reader::readValue;
    }

    @Override
    byte[] write(Object payload) throws IOException {
        return mapper.writeValueAsBytes(payload);
    }

    @Override
    Object rawJson(Object value) throws IOException {
        return new RawValue(mapper.writer().withoutRootName().writeValueAsString(value));
    }

    /** {@link ObjectMapper#copy} throws for an application's subclass. */
    private static final class Copy extends ObjectMapper {
        private static final long serialVersionUID = 1L;

        Copy(ObjectMapper template) {
            super(template);
        }
    }

    /** Refuses a name before its class is loaded. */
    private static final class NoClassNames extends PolymorphicTypeValidator.Base {
        private static final long serialVersionUID = 1L;

        @Override
        public Validity validateSubClassName(MapperConfig<?> config, JavaType baseType, String name) {
            return Validity.DENIED;
        }
    }
}
