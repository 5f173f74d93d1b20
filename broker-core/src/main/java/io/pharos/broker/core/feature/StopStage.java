package io.pharos.broker.core.feature;

/** The stages of a stop, in order. After a failed startup, only those from {@link #DISCONNECT} on run. */
public enum StopStage {
    /** Everything is still served. The broker hands its role over and unregisters. */
    LEAVE,
    /** Clients have been sent elsewhere. State that is only in memory goes to the log, which slaves still follow. */
    FLUSH,
    /** The broker waits for its slaves, and ends long polls. */
    RELEASE,
    /** Ports close; the remoting port after this stage. */
    DISCONNECT,
    /** No request arrives any more. The shared threads end after this stage. */
    QUIESCE,
    /** The last records and snapshots are written. */
    FINISH,
    /** The state is final. The store closes at the end of this stage. */
    PERSIST,
    /** What is left is released. */
    CLOSE
}
