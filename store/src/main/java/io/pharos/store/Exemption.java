package io.pharos.store;

/** The refusals that do not apply to an append. An append with any exemption may use the disk reserve. */
enum Exemption {
    NONE,
    /** For broker state, and for the copies that consuming makes. */
    DISK_USAGE,
    /** For the record of state that must be the last in the log. */
    DISK_USAGE_AND_FENCE
}
