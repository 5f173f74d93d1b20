package io.pharos.broker.offset.internal;

import io.pharos.protocol.broker.ConsumerOffsets;
import java.util.List;
import java.util.Map;

/** Consumer offsets on a slave, where consumers commit while the master is down. Thread-safe. */
public interface ReplicatedOffsets {
    /** Offsets by queue id that the master may not have. */
    record LocalCommit(String group, String topic, Map<Integer, Long> offsets) {}

    /** Replaces the offsets with those of an Apache RocketMQ master. Higher local commits stay. */
    void adopt(ConsumerOffsets offsets);

    List<LocalCommit> localCommits();

    /** The master has these offsets now. */
    void forwarded(LocalCommit commit);
}
