package io.pharos.nameserver.handler;

import io.pharos.nameserver.kv.PublishedSlots;
import io.pharos.nameserver.network.AddressAliases;
import io.pharos.nameserver.roster.BrokerBuilds;
import io.pharos.nameserver.roster.RosterService;
import io.pharos.server.peer.OperatorCheck;

/** The parts of a running name server that its handlers use besides their subjects. */
public record HandlerParts(
        SelfReport health,
        OperatorCheck operators,
        RosterService membership,
        AddressAliases aliases,
        PublishedSlots slots,
        BrokerBuilds builds) {}
