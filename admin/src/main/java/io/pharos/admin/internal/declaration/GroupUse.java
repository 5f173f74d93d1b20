package io.pharos.admin.internal.declaration;

/** Whether a consumer group has had consumers. */
enum GroupUse {
    MISSING,
    UNUSED,
    /** It is unused on the broker groups that respond, and another one does not. */
    UNCERTAIN,
    USED
}
