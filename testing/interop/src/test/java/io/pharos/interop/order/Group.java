package io.pharos.interop.order;

/** The orderly consumer groups that read every topic. */
enum Group {
    KEEPS_UP,
    /** It stays three seconds behind in half of the queues. */
    LAGS
}
