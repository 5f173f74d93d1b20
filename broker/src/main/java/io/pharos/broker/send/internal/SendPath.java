package io.pharos.broker.send.internal;

import io.pharos.broker.message.internal.SendStages;

/** What a send passes on its way to the store. */
public record SendPath(InflatedSends inflated, SendStages stages) {}
