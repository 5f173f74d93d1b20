package io.pharos.server.text;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** Reads configuration files in the encodings that editors save. */
public final class TextFiles {
    private TextFiles() {}

    /**
     * Reads UTF-8, or UTF-16 with a byte order mark, and drops the mark. A line that is not valid UTF-8 is read as
     * ISO-8859-1, as by Apache RocketMQ, so a comment in another encoding does no harm.
     */
    public static String read(Path file) throws IOException {
        return decode(Files.readAllBytes(file));
    }

    /** The same for bytes from elsewhere, such as standard input. */
    public static String decode(byte[] bytes) {

        String latin = new String(bytes, StandardCharsets.ISO_8859_1);
        if (latin.startsWith("\377\376") || latin.startsWith("\376\377")) {
            return new String(bytes, StandardCharsets.UTF_16);
        }
        return latin.lines().map(TextFiles::decodeLine).collect(Collectors.joining("\n"));
    }

    private static String decodeLine(String latin) {
        try {
            String line = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(StandardCharsets.ISO_8859_1.encode(latin))
                    .toString();
            return line.startsWith("\uFEFF") ? line.substring(1) : line;
        } catch (CharacterCodingException otherEncoding) {
            return latin;
        }
    }
}
