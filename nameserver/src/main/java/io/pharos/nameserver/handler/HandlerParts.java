package io.pharos.nameserver.handler;

import io.pharos.nameserver.kv.PublishedSlots;
import io.pharos.nameserver.network.AddressAliases;
import io.pharos.nameserver.roster.RosterService;
import io.pharos.server.peer.OperatorCheck;

/** The parts of a running name server that its handlers use, and that are not public API. */
public record HandlerParts(
        SelfReport health,
        OperatorCheck operators,
        RosterService membership,
        AddressAliases aliases,
        PublishedSlots slots) {}
