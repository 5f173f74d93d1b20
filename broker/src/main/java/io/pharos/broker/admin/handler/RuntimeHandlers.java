package io.pharos.broker.admin.handler;

import static io.pharos.remoting.Handler.answering;

import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.route.KvTable;
import io.pharos.remoting.RequestTable;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Handles the query for the broker's runtime information. */
final class RuntimeHandlers {
    private final RuntimeInfo runtime;
    private final Supplier<Map<String, String>> extensions;

    /** Creates handlers that also report the given statistics. */
    RuntimeHandlers(RuntimeInfo runtime, Supplier<Map<String, String>> extensions) {
        this.runtime = runtime;
        this.extensions = extensions;
    }

    /** Registers the handlers. */
    void enter(RequestTable.Builder table, Executor admin) {
        table.on(admin, GetBrokerRuntimeInfo.SPEC, answering((request, on) -> Reply.ok(read().encode())));
    }

    private KvTable read() {
        TreeMap<String, String> all = new TreeMap<>(extensions.get());
        runtime.read().table().forEach(all::putIfAbsent);
        return new KvTable(all);
    }
}
