package io.pharos.store.object;

import io.pharos.protocol.frame.Quoted;
import java.io.EOFException;
import java.util.regex.Pattern;

/** The rules for keys and ranges that all backends share. */
public final class ObjectKeys {
    private static final String PART = "[A-Za-z0-9_-][A-Za-z0-9._-]*+";
    private static final Pattern KEY = Pattern.compile(PART + "(?:/" + PART + ")*+");

    private ObjectKeys() {}

    public static boolean isValid(String key) {
        return KEY.matcher(key).matches();
    }

    public static String checked(String key) {
        if (!isValid(key)) {
            throw new IllegalArgumentException("[" + Quoted.bounded(key) + "] is not a valid object key");
        }
        return key;
    }

    public static String checkedPrefix(String prefix) {
        if (!isValid(prefix + "x")) {
            throw new IllegalArgumentException("[" + Quoted.bounded(prefix) + "] is not the start of an object key");
        }
        return prefix;
    }

    public static void checkRange(long position, int length) {
        if (position < 0 || length < 0) {
            throw new IllegalArgumentException("invalid range of " + length + " bytes at " + position);
        }
    }

    public static EOFException tooShort(String url, String key, long end) {
        return new EOFException("the object " + url + "/" + key + " is truncated: it has fewer than " + end + " bytes");
    }
}
