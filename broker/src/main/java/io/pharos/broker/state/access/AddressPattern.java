package io.pharos.broker.state.access;

import io.pharos.protocol.frame.Quoted;
import io.pharos.remoting.access.AddressList;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Translates the address patterns of ACL 1.0, such as {@code 10.0.0.{1,2}}, {@code 10.0.1-5.*} and {@code a,b}. */
final class AddressPattern {
    private static final Pattern SET = Pattern.compile("(.*[.:])\\{([^{}]*)}");
    private static final Pattern RANGE = Pattern.compile("(.*[.:])(\\p{XDigit}{1,4})-(\\p{XDigit}{1,4})((?:[.:]\\*)*)");

    private static final Pattern OCTET = Pattern.compile("\\*|(\\d{1,3})(?:-(\\d{1,3}))?");
    private static final int MAX_NETWORKS = 4_096;

    private AddressPattern() {}

    /**
     * The networks of a pattern in CIDR form; none for a blank one.
     *
     * @throws IllegalArgumentException with the known forms
     */
    static List<String> networks(String written) {
        String pattern = written.strip();
        try {
            List<String> networks = expand(pattern);
            AddressList unused = AddressList.parse(String.join(",", networks));
            return networks;
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(
                    "[" + Quoted.bounded(pattern) + "] is not an address pattern; write it as 10.0.0.1, 10.0.0.{1,2},"
                            + " 10.0.0.1-9 or 10.0.*.*",
                    invalid);
        }
    }

    private static List<String> expand(String pattern) {
        if (pattern.isEmpty()) {
            return List.of();
        }
        if (pattern.contains(";")) {
            return Stream.of(pattern.split(";", -1))
                    .flatMap(each -> expand(each.strip()).stream())
                    .toList();
        }
        if (pattern.matches("\\*([.:]\\*)*")) {
            return List.of("0.0.0.0/0", "::/0");
        }
        Matcher set = SET.matcher(pattern);
        if (set.matches()) {
            return Stream.of(set.group(2).split(",", -1))
                    .map(last -> network(set.group(1) + last.strip(), 0))
                    .toList();
        }
        if (pattern.contains(",")) {
            return Stream.of(pattern.split(",", -1))
                    .flatMap(each -> expand(each.strip()).stream())
                    .toList();
        }
        return pattern.contains(":") ? expandLast(pattern, 16) : expandVersion4(pattern);
    }

    /** Any octet may be a range or a star. As in Apache RocketMQ, octets after one of those may be left out. */
    private static List<String> expandVersion4(String pattern) {
        List<String> octets = new ArrayList<>(List.of(pattern.split("\\.", -1)));
        while (octets.size() < 4 && pattern.matches(".*[*-].*")) {
            octets.add("*");
        }
        int last = octets.size() - 1;
        while (last > 0 && octets.get(last).equals("*")) {
            last--;
        }
        List<String> heads = List.of("");
        for (String octet : octets.subList(0, last)) {
            heads = heads.stream()
                    .flatMap(head -> values(octet).mapToObj(value -> head + value + "."))
                    .limit(MAX_NETWORKS + 1)
                    .toList();
        }
        if (octets.size() != 4 || heads.size() > MAX_NETWORKS) {
            throw new IllegalArgumentException("invalid or too wide");
        }
        String tail = String.join(".", octets.subList(last, 4));
        return heads.stream()
                .flatMap(head -> expandLast(head + tail, 10).stream())
                .toList();
    }

    private static IntStream values(String octet) {
        Matcher range = OCTET.matcher(octet);
        if (!range.matches()) {
            throw new IllegalArgumentException("invalid octet");
        }
        int first = range.group(1) == null ? 0 : Integer.parseInt(range.group(1));
        int last = range.group(1) == null ? 255 : range.group(2) == null ? first : Integer.parseInt(range.group(2));
        if (first > last) {
            throw new IllegalArgumentException("invalid range");
        }
        return IntStream.rangeClosed(first, last);
    }

    /** Only the last part before the final stars may be a range. */
    private static List<String> expandLast(String pattern, int radix) {
        Matcher range = RANGE.matcher(pattern);
        if (!range.matches()) {
            return List.of(network(pattern, 0));
        }
        int last = Integer.parseInt(range.group(3), radix);
        List<String> networks = new ArrayList<>();
        for (int first = Integer.parseInt(range.group(2), radix), size; first <= last; first += size) {
            size = Math.min(
                    Integer.highestOneBit(last - first + 1), first == 0 ? 1 << 16 : Integer.lowestOneBit(first));
            networks.add(network(
                    range.group(1) + Integer.toString(first, radix) + range.group(4),
                    Integer.numberOfTrailingZeros(size)));
        }
        if (networks.isEmpty() || (radix == 10 && last > 255)) {
            throw new IllegalArgumentException("invalid range");
        }
        return networks;
    }

    /** Turns the stars at the end of an address, and further bits before them, into a prefix length. */
    private static String network(String address, int freeBits) {
        if (!address.matches("[\\p{XDigit}.:]+?([.:]\\*)*")) {
            throw new IllegalArgumentException("invalid address");
        }
        boolean version6 = address.contains(":");
        long stars = address.chars().filter(c -> c == '*').count();
        return address.replace('*', '0') + "/" + ((version6 ? 128 - 16 * stars : 32 - 8 * stars) - freeBits);
    }
}
