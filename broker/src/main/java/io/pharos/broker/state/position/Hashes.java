package io.pharos.broker.state.position;

/** 64-bit FNV-1a over characters. The values are stored, so the function must not change. */
final class Hashes {
    private static final long BASIS = 0xcbf29ce484222325L;
    private static final long PRIME = 0x100000001b3L;

    private Hashes() {}

    static long of(long number, String first, String second) {
        return add(add((BASIS ^ number) * PRIME, first), second);
    }

    private static long add(long before, String text) {
        long hash = before;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * PRIME;
        }
        return (hash ^ text.length()) * PRIME;
    }
}
