package io.pharos.controller;

import java.util.concurrent.CompletableFuture;

/** What the controllers remember of broker groups beyond their Raft state. */
@FunctionalInterface
public interface GroupHistory {
    /** Whether a group of this name has had a master and was never removed. Never fails. */
    CompletableFuture<Boolean> existed(String group);
}
