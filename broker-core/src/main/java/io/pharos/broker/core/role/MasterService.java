package io.pharos.broker.core.role;

/** Work that only a master does. Starts and stops alternate, and never overlap. */
public interface MasterService {
    /** Starts the work. The whole commit log is confirmed. May block. */
    void start();

    /** Stops the work. The service appends nothing after this returns. */
    void stop();
}
