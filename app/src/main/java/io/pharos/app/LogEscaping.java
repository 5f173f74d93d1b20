package io.pharos.app;

import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.helpers.MessageFormatter;

/** Escapes every log argument, so that remote text cannot forge a {@code key=[value]} field or a line. */
final class LogEscaping {
    private LogEscaping() {}

    /** Replaces Logback's message converter. */
    static final class MessageConverter extends ClassicConverter {
        @Override
        public String convert(ILoggingEvent event) {
            Object[] arguments = event.getArgumentArray();
            if (arguments == null) {
                return event.getMessage();
            }
            Object[] escaped = Stream.of(arguments)
                    .map(value -> escape(String.valueOf(value)))
                    .toArray();
            return MessageFormatter.basicArrayFormat(event.getMessage(), escaped);
        }
    }

    /** Indents and escapes stack traces, because exception messages can quote remote text. */
    static final class StackTraceConverter extends ThrowableProxyConverter {
        @Override
        public String convert(ILoggingEvent event) {
            return super.convert(event)
                    .lines()
                    .map(line -> "  " + escape(line.replace("\t", "  ")) + System.lineSeparator())
                    .collect(Collectors.joining());
        }
    }

    /** Brackets stay readable, as in {@code topic[orders]}, unless they could end the field or start another. */
    private static String escape(String value) {
        boolean escapeBrackets = value.contains("=[") || !isBalanced(value);
        StringBuilder text = new StringBuilder(value.length());
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c == '\\' || (escapeBrackets && (c == '[' || c == ']'))) {
                text.append('\\');
            }
            text.append(isPrintable(c) ? c : '?');
        }
        return text.toString();
    }

    private static boolean isPrintable(char c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> false;
            default -> true;
        };
    }

    private static boolean isBalanced(String value) {
        int depth = 0;
        for (int i = 0; i < value.length() && depth >= 0; i++) {
            if (value.charAt(i) == '[') {
                depth++;
            } else if (value.charAt(i) == ']') {
                depth--;
            }
        }
        return depth == 0;
    }
}
