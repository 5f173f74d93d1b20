package io.pharos.interop.replica;

import io.pharos.interop.replica.Cluster.Machine;
import java.util.Random;

/** One way in which a healthy cluster fails. At most one replica loses data, so nothing acknowledged may be lost. */
interface Fault {
    /** Whether this machine allows the fault. */
    default boolean isPossible(Cluster cluster) {
        return true;
    }

    /** Causes the fault, checks the service meanwhile, and ends the fault as an operator would. */
    void run(Scene scene) throws Exception;

    /** What a fault works with. All its choices come from {@code random}. */
    record Scene(Cluster cluster, Traffic traffic, Machine master, Random random) {
        Machine slave() {
            return cluster.without(master).get(random.nextInt(Cluster.MACHINES - 1));
        }

        /** The master in two of three cases. */
        Machine victim() {
            Machine slave = slave();
            return random.nextInt(3) == 0 ? slave : master;
        }
    }
}
