package io.pharos.protocol.frame;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A fast decoder for the JSON headers that almost all peers write: known fields only, no whitespace, printable ASCII
 * only, and no escapes except the separators of message properties. Other headers fall back to {@link JsonHeader},
 * which gives the same result for every header that this class accepts, but takes twice as long. With it, header
 * decoding took 40% of the time of a short request.
 */
final class JsonHeaderFastPath {
    /** Any number with this many digits fits into an int. */
    private static final int MAX_DIGITS = 9;

    /** Begins the escapes of the lowest control characters; a digit follows. */
    private static final byte[] LOW_CONTROL = ascii("\\u000");

    private static final byte[] CODE = ascii("code\":");
    private static final byte[] FLAG = ascii("flag\":");
    private static final byte[] OPAQUE = ascii("opaque\":");
    private static final byte[] VERSION = ascii("version\":");
    private static final byte[] LANGUAGE = ascii("language\":");
    private static final byte[] EXT_FIELDS = ascii("extFields\":");
    private static final byte[] REMARK = ascii("remark\":");
    private static final byte[] SERIALIZE_TYPE = ascii("serializeTypeCurrentRPC\":");

    private final byte[] bytes;
    private int at;

    /** Set when the header needs the full parser. Values that are read after that are meaningless. */
    private boolean unsupported;

    private int code;
    private int version;
    private int opaque;
    private int flags;
    private Language language = Language.JAVA;
    private @Nullable String remark;
    private ExtFields ext = ExtFields.EMPTY;

    private JsonHeaderFastPath(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Returns the command, or null if the header needs the full parser. */
    static @Nullable Command decode(byte[] header, ByteBuffer body) throws MalformedFrame {
        JsonHeaderFastPath parser = new JsonHeaderFastPath(header);
        parser.read();
        return parser.unsupported || parser.at != header.length ? null : parser.command(body);
    }

    private Command command(ByteBuffer body) {
        return new Command(code, language, version, opaque, flags, remark, ext, body);
    }

    private void read() throws MalformedFrame {
        expect('{');
        do {
            member();
        } while (consumeComma());
        expect('}');
    }

    private void member() throws MalformedFrame {
        expect('"');
        if (consume(CODE)) {
            code = number();
        } else if (consume(FLAG)) {
            flags = number();
        } else if (consume(OPAQUE)) {
            opaque = number();
        } else if (consume(VERSION)) {
            version = number();
        } else if (consume(LANGUAGE)) {
            language = Language.ofName(text());
        } else if (consume(EXT_FIELDS)) {
            ext = fields();
        } else if (consume(REMARK)) {
            remark = text();
        } else if (consume(SERIALIZE_TYPE)) {
            String unused = text();
        } else {
            unsupported = true;
        }
    }

    /** Consumes the given bytes if they come next. Names are compared in place, without creating strings. */
    private boolean consume(byte[] name) {
        int end = at + name.length;
        if (unsupported || end > bytes.length || !Arrays.equals(bytes, at, end, name, 0, name.length)) {
            return false;
        }
        at = end;
        return true;
    }

    private ExtFields fields() throws MalformedFrame {
        ExtFields.Builder fields = ExtFields.builder();
        expect('{');
        if (!unsupported && at < bytes.length && bytes[at] == '}') {
            at++;
            return ExtFields.EMPTY;
        }
        do {
            String name = text();
            expect(':');
            fields.read(name, text());
        } while (consumeComma());
        expect('}');
        return fields.build();
    }

    private int number() {
        boolean negative = at < bytes.length && bytes[at] == '-';
        int first = negative ? at + 1 : at;
        int value = 0;
        int end = first;
        while (end < bytes.length && bytes[end] >= '0' && bytes[end] <= '9' && end - first < MAX_DIGITS) {
            value = value * 10 + bytes[end] - '0';
            end++;
        }
        boolean leadingZero = end - first > 1 && bytes[first] == '0';
        // A tenth digit, a decimal point or an exponent is not a valid end of a field, which the caller detects.
        unsupported |= end == first || leadingZero;
        at = end;
        return negative ? -value : value;
    }

    private String text() {
        expect('"');
        int start = at;
        int end = start;
        while (end < bytes.length && isPlain(bytes[end])) {
            end++;
        }
        at = end;
        if (end < bytes.length && bytes[end] == '\\') {
            return withControls(start);
        }
        expect('"');
        return unsupported ? "" : new String(bytes, start, end - start, StandardCharsets.ISO_8859_1);
    }

    /** Reads a string that is plain from {@code start} to the current position, where an escape follows. */
    private String withControls(int start) {
        int quote = at;
        while (quote < bytes.length && bytes[quote] != '"') {
            quote++;
        }
        // Size the array for this string only, because a header may have many.
        byte[] text = new byte[quote - start];
        int length = at - start;
        System.arraycopy(bytes, start, text, 0, length);
        while (at < bytes.length && bytes[at] != '"' && !unsupported) {
            if (isPlain(bytes[at])) {
                text[length++] = bytes[at++];
            } else if (consume(LOW_CONTROL) && at < bytes.length && bytes[at] >= '0' && bytes[at] <= '9') {
                text[length++] = (byte) (bytes[at++] - '0');
            } else {
                unsupported = true;
            }
        }
        expect('"');
        return unsupported ? "" : new String(text, 0, length, StandardCharsets.ISO_8859_1);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static boolean isPlain(byte character) {
        return character >= ' ' && character < 0x7F && character != '"' && character != '\\';
    }

    private boolean consumeComma() {
        boolean comma = !unsupported && at < bytes.length && bytes[at] == ',';
        at += comma ? 1 : 0;
        return comma;
    }

    private void expect(char character) {
        if (unsupported || at >= bytes.length || bytes[at] != character) {
            unsupported = true;
        } else {
            at++;
        }
    }
}
