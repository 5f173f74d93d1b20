package io.pharos.spring.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.jsontype.impl.LaissezFaireSubTypeValidator;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.Year;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;

/** The application's mappers trust class names here, as those for a cache often do. */
class JsonConverterTest {
    private static final AtomicBoolean LOADED = new AtomicBoolean();

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    interface ByClass {}

    static class Gadget implements ByClass {
        static {
            LOADED.set(true);
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = Paid.class, name = "paid"))
    interface Event {}

    record Paid(int total) implements Event {}

    static List<JsonConverter> converters() {
        var anyClass = BasicPolymorphicTypeValidator.builder()
                .allowIfSubType(Object.class)
                .build();
        return List.of(
                new Jackson2Converter(new ObjectMapper().activateDefaultTyping(LaissezFaireSubTypeValidator.instance)),
                new Jackson3Converter(JsonMapper.builder()
                        .polymorphicTypeValidator(anyClass)
                        .activateDefaultTyping(anyClass)
                        .build()));
    }

    @ParameterizedTest
    @MethodSource("converters")
    void messageNeverChoosesItsClass(JsonConverter converter) throws IOException {
        String name = Gadget.class.getName();

        assertThat(read(converter, "[\"" + name + "\",{}]", Object.class)).isInstanceOf(List.class);
        assertThatThrownBy(() -> read(converter, "{\"@class\":\"" + name + "\"}", ByClass.class))
                .hasMessageContaining("denied resolution");
        assertThat(LOADED).isFalse();
    }

    @ParameterizedTest
    @MethodSource("converters")
    void subtypesThatTheApplicationListsAreRead(JsonConverter converter) throws IOException {
        String body = new String(converter.toBody(new Paid(3)), UTF_8);

        assertThat(body).isEqualTo("{\"kind\":\"paid\",\"total\":3}");
        assertThat(read(converter, body, Event.class)).isEqualTo(new Paid(3));
    }

    @ParameterizedTest
    @MethodSource("converters")
    void secondValueInABodyIsNotDroppedSilently(JsonConverter converter) {
        assertThatThrownBy(() -> read(converter, "1 2", Integer.class)).hasMessageContaining("Trailing token");
    }

    @ParameterizedTest
    @MethodSource("converters")
    void elementsOfListsAndMapsKeepTheirTypeNames(JsonConverter converter) {
        Object payload = Arrays.asList(new Paid(1), null, "x", Map.of("a", new Paid(2)));

        assertThat(new String(converter.toBody(payload), UTF_8).replace('"', '`'))
                .isEqualTo("[{`kind`:`paid`,`total`:1},null,`x`,{`a`:{`kind`:`paid`,`total`:2}}]");
    }

    enum State {
        @JsonAlias("settled")
        PAID;

        @Override
        public String toString() {
            return "Paid in full";
        }
    }

    public static class Bean {
        private final List<String> items = new ArrayList<>();
        private String url = "";
        private int xCoord;

        public List<String> getItems() {
            return items;
        }

        public String getURL() {
            return url;
        }

        public void setURL(String value) {
            url = value;
        }

        public int getXCoord() {
            return xCoord;
        }

        public void setXCoord(int value) {
            xCoord = value;
        }
    }

    record Values(
            List<Month> months,
            Map<Month, DayOfWeek> days,
            Year year,
            YearMonth yearMonth,
            MonthDay monthDay,
            Instant instant,
            LocalDateTime local,
            Duration duration,
            Locale locale,
            BigDecimal price,
            Optional<String> note,
            int eTag) {
        static final Values SOME = new Values(
                List.of(Month.values()),
                Map.of(Month.MARCH, DayOfWeek.MONDAY),
                Year.of(2026),
                YearMonth.of(2026, 3),
                MonthDay.of(3, 4),
                Instant.ofEpochSecond(1, 2),
                LocalDateTime.of(2026, 3, 4, 5, 6),
                Duration.ofMillis(1500),
                Locale.US,
                new BigDecimal("1.10"),
                Optional.of("x"),
                7);
    }

    record Named(State state, Map<State, Integer> counts, Bean bean) {}

    static List<JsonConverter> defaultConverters() {
        return List.of(
                new Jackson2Converter(Jackson2Converter.defaultMapper()),
                new Jackson3Converter(JsonMapper.builder().build()));
    }

    @ParameterizedTest
    @MethodSource("defaultConverters")
    void timesAndNumbersArriveEqualFromEitherJackson(JsonConverter reader) throws IOException {
        for (JsonConverter writer : defaultConverters()) {
            assertThat(reader.readerFor(Values.class).read(writer.toBody(Values.SOME)))
                    .isEqualTo(Values.SOME);
        }
    }

    /** Release 1.0.0 wrote with Jackson 2 in a Boot 4 application without a web starter. */
    @ParameterizedTest
    @MethodSource("defaultConverters")
    void jackson3ReadsTheNamesOfEitherJackson(JsonConverter writer) throws IOException {
        Named sent = new Named(State.PAID, Map.of(State.PAID, 1), new Bean());
        sent.bean.getItems().add("lamp");
        sent.bean.setURL("u");
        sent.bean.setXCoord(3);
        JsonConverter reader = defaultConverters().get(1);

        assertThat(reader.readerFor(Named.class).read(writer.toBody(sent)))
                .usingRecursiveComparison()
                .isEqualTo(sent);
        assertThat(read(reader, "\"settled\"", State.class)).isEqualTo(State.PAID);
    }

    record Indexed(
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Month month) {}

    @Test
    void jackson2StillReadsTheMonthIndexesThatItIsSetToWrite() throws IOException {
        JsonConverter plain = defaultConverters().get(0);
        JsonConverter indexing = new Jackson2Converter(
                Jackson2Converter.defaultMapper().enable(SerializationFeature.WRITE_ENUMS_USING_INDEX));

        assertThat(plain.readerFor(Indexed.class).read(plain.toBody(new Indexed(Month.MARCH))))
                .isEqualTo(new Indexed(Month.MARCH));
        assertThat(indexing.readerFor(Month.class).read(indexing.toBody(Month.MARCH)))
                .isEqualTo(Month.MARCH);
    }

    static class OwnMapper extends ObjectMapper {
        private static final long serialVersionUID = 1L;
    }

    @Test
    void subclassOfTheMapperKeepsItsSettings() {
        JsonConverter converter = new Jackson2Converter(
                new OwnMapper().setPropertyNamingStrategy(PropertyNamingStrategies.UPPER_CAMEL_CASE));

        assertThat(new String(converter.toBody(new Paid(3)), UTF_8)).contains("Total");
    }

    private static Object read(JsonConverter converter, String body, Class<?> type) throws IOException {
        return converter.readerFor(type).read(body.getBytes(UTF_8));
    }
}
