package io.pharos.protocol.extension;

import org.jspecify.annotations.Nullable;

/**
 * Identifies one version of the response to a route query: {@code run-number} or {@code run-number-variant}. Equal
 * revisions mean equal responses. Within one run the number increases with each change; numbers of different runs are
 * not comparable.
 *
 * @param run letters and digits that identify one run of a name server
 * @param number increases with each change; 0 or more
 * @param variant letters and digits that distinguish the query's zone and JSON dialect; may be empty
 */
public record RouteRevision(String run, long number, String variant) {

    /** The wire format. */
    public String text() {
        return variant.isEmpty() ? run + "-" + number : run + "-" + number + "-" + variant;
    }

    /** Parses the wire format. Returns null if the text is not a revision. */
    public static @Nullable RouteRevision parse(String text) {
        int first = text.indexOf('-');
        int second = text.indexOf('-', first + 1);
        String number = text.substring(first + 1, second < 0 ? text.length() : second);
        if (first < 1 || number.isEmpty() || number.length() > 18) {
            return null;
        }
        for (int i = 0; i < number.length(); i++) {
            if (number.charAt(i) < '0' || number.charAt(i) > '9') {
                return null;
            }
        }
        return new RouteRevision(
                text.substring(0, first), Long.parseLong(number), second < 0 ? "" : text.substring(second + 1));
    }

    /** Whether the other revision is from the same run and at least as new, so that this one must not replace it. */
    public boolean isOutdatedBy(RouteRevision other) {
        return run.equals(other.run) && number <= other.number;
    }
}
