package io.pharos.admin.internal.message;

import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.message.MessageRecord;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads message ids as operators paste them: with blanks or line ends, and with hexadecimal digits in either case. */
final class TypedIds {
    /** A shorter text may be a word that an application has chosen as an id, in which the case matters. */
    private static final Pattern HEXADECIMAL = Pattern.compile("\\p{XDigit}{16,}");

    private TypedIds() {}

    /** The ids in some texts, each of which may have several lines, or several hexadecimal ids in one line. */
    static List<String> split(Collection<String> texts) {
        return texts.stream()
                .flatMap(String::lines)
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .flatMap(line -> {
                    List<String> words = List.of(line.split("\\s+", -1));
                    return words.stream().allMatch(HEXADECIMAL.asMatchPredicate()) ? words.stream() : Stream.of(line);
                })
                .toList();
    }

    /** A form in which two spellings of one id are equal. */
    static String normalize(String id) {
        String text = id.strip();
        return HEXADECIMAL.matcher(text).matches() ? text.toUpperCase(Locale.ROOT) : text;
    }

    /** The spellings under which a broker may have indexed an id. */
    static List<String> spellings(String id) {
        return Stream.of(id.strip(), normalize(id)).distinct().toList();
    }

    /** The first result that is not empty, for the spellings of an id. */
    static <T> Partial<List<T>> search(String id, Function<String, Partial<List<T>>> query) {
        Partial<List<T>> found = query.apply(id.strip());
        return found.value().isEmpty() && spellings(id).size() > 1 ? query.apply(normalize(id)) : found;
    }

    /** The normalized unique key and offset id of a message. */
    static List<String> of(MessageRecord record) {
        return List.of(normalize(StoredMessage.idOf(record)), normalize(StoredMessage.offsetIdOf(record)));
    }
}
