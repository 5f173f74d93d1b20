package io.pharos.protocol.internal.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** A renamed or moved component changes a mapped record's wire form, although the record still reads what it writes. */
class WireFormsTest {
    private static final int SAMPLES = 4;

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "/wire-forms.csv")
    void recordKeepsItsBytesAndRefusals(String name, String written, String read) throws Exception {
        CodecTranscript transcript = new CodecTranscript(Class.forName("io.pharos.protocol." + name), SAMPLES);

        assertThat(checksum(transcript.written))
                .as("checksum of %s", transcript.written)
                .isEqualTo(written);
        assertThat(checksum(transcript.read))
                .as(() -> "checksum of " + String.join("\n", transcript.read))
                .isEqualTo(read);
    }

    static String checksum(List<String> lines) {
        CRC32 crc = new CRC32();
        crc.update(String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(crc.getValue());
    }
}
