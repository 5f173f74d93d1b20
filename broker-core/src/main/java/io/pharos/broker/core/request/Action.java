package io.pharos.broker.core.request;

/** What a request does with its resources, in the terms of Apache RocketMQ's ACL 2.0. */
public enum Action {
    PUB,
    SUB,
    GET,
    LIST,
    CREATE,
    UPDATE,
    DELETE
}
