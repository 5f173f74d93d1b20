package io.pharos.broker.core.role;

import java.util.ArrayList;
import java.util.List;

/** Whether the broker is a master. It starts as a slave. Thread-safe; changes block, so keep them off event loops. */
public final class Role {
    private final List<MasterService> services = new ArrayList<>();
    private volatile boolean master;

    /** Adds a service, and starts it if the broker is a master. */
    public synchronized void register(MasterService service) {
        services.add(service);
        if (master) {
            service.start();
        }
    }

    /** True from the start of the last service until a demotion begins. */
    public boolean isMaster() {
        return master;
    }

    /** Starts the services in order of registration. Does nothing on a master. */
    public synchronized void becomeMaster() {
        if (!master) {
            services.forEach(MasterService::start);
            master = true;
        }
    }

    /** Stops the services in reverse order. Does nothing on a slave. */
    public synchronized void becomeSlave() {
        if (master) {
            master = false;
            for (int i = services.size() - 1; i >= 0; i--) {
                services.get(i).stop();
            }
        }
    }

    /** Waits for a change of the role that is under way, and returns whether the broker is a master. */
    public synchronized boolean awaitChange() {
        return master;
    }
}
