package io.pharos.interop.order;

/** The servers of a test, and the tool that changes them. */
enum Operator {
    PHAROS_COMMANDS,
    MQADMIN_ON_PHAROS,
    MQADMIN_ON_APACHE
}
