package io.pharos.app.messaging;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LineReaderTest {
    private static List<String> lines(byte[] input) throws IOException {
        LineReader reader = new LineReader(new ByteArrayInputStream(input), 100);
        List<String> lines = new ArrayList<>();
        for (byte[] line = reader.next(); line != null; line = reader.next()) {
            lines.add(new String(line, UTF_8));
        }
        return lines;
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void byteOrderMarkAndLineEndsAreNotPartOfTheBody(String charset) throws IOException {
        for (String end : List.of("\n", "\r\n", "\r")) {
            assertThat(lines(String.join(end, "\uFEFFZürich", "", "上海", "").getBytes(Charset.forName(charset))))
                    .containsExactly("Zürich", "", "上海");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "X-UTF-32LE-BOM"})
    void otherWideEncodingsAreRefused(String charset) {
        assertThatThrownBy(() -> lines("one\ntwo\n".getBytes(Charset.forName(charset))))
                .hasMessageContaining("convert it to UTF-8");
    }

    @Test
    void otherBytesStayIntact() throws IOException {
        assertThat(lines("a\nb\rc\n".getBytes(UTF_8))).containsExactly("a", "b\rc");
        byte[] latin = "ÿü".getBytes(ISO_8859_1);
        assertThat(new LineReader(new ByteArrayInputStream(latin), 100).next()).isEqualTo(latin);
    }
}
