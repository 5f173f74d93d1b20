package io.pharos.app.generated.model;

/** A message, by the number that its body, key and id carry. No two messages of a program have the same. */
public record Message(int number) implements Comparable<Message> {
    @Override
    public int compareTo(Message other) {
        return Integer.compare(number, other.number);
    }

    @Override
    public String toString() {
        return "m" + number;
    }
}
