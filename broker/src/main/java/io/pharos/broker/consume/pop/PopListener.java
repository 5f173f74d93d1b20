package io.pharos.broker.consume.pop;

/** Is notified of pops. Thread-safe; never blocks. */
@FunctionalInterface
public interface PopListener {
    /** A consumer on a host pops, or still waits after a retry has arrived for its group. */
    void popping(String group, String topic, String host);
}
