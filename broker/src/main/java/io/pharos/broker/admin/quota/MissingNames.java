package io.pharos.broker.admin.quota;

import io.pharos.broker.core.memory.CreationRequests;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.CatalogConnection;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.state.group.Groups;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.broker.GetGroupConfig;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.Exchange;

/** Notes who asks for a topic or group that does not exist, so that its creation counts for that share. Thread-safe. */
record MissingNames(CreationRequests requests, Topics topics, Groups groups) {
    /** Call it before the handler. */
    void note(RequestDescriptor<?> descriptor, Request request, Exchange exchange) {
        if (request instanceof SendMessage send) {
            noteTopic(send.topic(), exchange);
        } else if (request instanceof PullMessage pull) {
            noteGroup(pull.consumerGroup(), exchange);
        } else if (request instanceof PopMessage pop) {
            noteGroup(pop.group(), exchange);
        } else if (descriptor.action() == Action.CREATE
                || request instanceof HeartBeat
                || request instanceof GetGroupConfig
                || request instanceof UpdateConsumerOffset) {
            for (Resource resource : descriptor.resourcesOf(request)) {
                if (resource.kind() == Resource.Kind.GROUP) {
                    noteGroup(resource.name(), exchange);
                    if (request instanceof HeartBeat) {
                        noteTopic(Names.RETRY + resource.name(), exchange);
                    }
                } else if (resource.kind() == Resource.Kind.TOPIC && descriptor.action() == Action.CREATE) {
                    noteTopic(resource.name(), exchange);
                }
            }
        }
    }

    private void noteTopic(String topic, Exchange exchange) {
        if (topics.find(topic) == null && Names.topicProblem(topic) == null) {
            requests.note("topics", topic, ownerOf(exchange));
        }
    }

    private void noteGroup(String group, Exchange exchange) {
        if (!groups.contains(group) && Groups.faultOf(group) == null) {
            requests.note("groups", group, ownerOf(exchange));
        }
    }

    private static String ownerOf(Exchange exchange) {
        // A catch-up creates the topics of all teams, which another broker has already admitted.
        return CatalogConnection.isSenderOf(exchange)
                ? CreationRequests.BROKER
                : CreationRequests.ownerOf(
                        exchange.credential(), exchange.connection().host());
    }
}
