package io.pharos.app.messaging;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Splits input at LF or CRLF, and also at CR if the first line ends with one. UTF-16 with a byte order mark becomes
 * UTF-8. All other input keeps its bytes, except for UTF-8 byte order marks.
 */
public final class LineReader {
    /** The three bytes of the UTF-8 mark, one character each. */
    private static final String UTF_8_MARK = "\u00EF\u00BB\u00BF";

    private final InputStream in;
    private final int maxBytes;
    private @Nullable PushbackReader text;
    private boolean isUtf16;
    private boolean isFirstLine = true;
    private boolean splitsAtCr;
    private boolean afterCr;

    public LineReader(InputStream in, int maxBytes) {
        this.in = new BufferedInputStream(in);
        this.maxBytes = maxBytes;
    }

    /** The next line without its end; null at the end of the input. */
    public byte @Nullable [] next() throws IOException {
        if (text == null) {
            isUtf16 = startsWithUtf16Mark();
            // ISO 8859-1 maps each byte to one character and back.
            Reader decoded = new InputStreamReader(in, (isUtf16 ? UTF_16 : StandardCharsets.ISO_8859_1).newDecoder());
            text = new PushbackReader(new BufferedReader(decoded));
        }
        String line;
        try {
            line = readLine(text);
        } catch (CharacterCodingException malformed) {
            throw new IOException("the input starts as UTF-16 but is not valid UTF-16; convert it to UTF-8", malformed);
        }
        if (line == null) {
            return null;
        }
        if (line.indexOf(0) >= 0) {
            throw new IOException(
                    "it has a NUL character, so the input is binary, UTF-32, or UTF-16 without a byte order"
                            + " mark; convert it to UTF-8, for example with iconv");
        }
        // Files that were joined have a mark at the start of each.
        String mark = isUtf16 ? "\uFEFF" : UTF_8_MARK;
        return line.substring(line.startsWith(mark) ? mark.length() : 0)
                .getBytes(isUtf16 ? UTF_8 : StandardCharsets.ISO_8859_1);
    }

    private boolean startsWithUtf16Mark() throws IOException {
        in.mark(2);
        int first = in.read();
        boolean found = (first == 0xFF && in.read() == 0xFE) || (first == 0xFE && in.read() == 0xFF);
        in.reset();
        return found;
    }

    private @Nullable String readLine(PushbackReader source) throws IOException {
        int next = source.read();
        if (afterCr && next == '\n') {
            next = source.read();
        }
        if (next < 0) {
            return null;
        }
        StringBuilder line = new StringBuilder();
        while (next >= 0 && next != '\n' && !(next == '\r' && endsLine(source))) {
            if (line.length() > maxBytes) {
                throw new IOException("it is longer than " + maxBytes + " bytes; split it");
            }
            line.append((char) next);
            next = source.read();
        }
        afterCr = next == '\r';
        isFirstLine = false;
        return line.toString();
    }

    /** Whether the CR that was just read ends a line. */
    private boolean endsLine(PushbackReader source) throws IOException {
        if (splitsAtCr) {
            return true;
        }
        int following = source.read();
        if (following >= 0) {
            source.unread(following);
        }
        splitsAtCr = isFirstLine && following != '\n';
        return splitsAtCr || following == '\n' || following < 0;
    }
}
