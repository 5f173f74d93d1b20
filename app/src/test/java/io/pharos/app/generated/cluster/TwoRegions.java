package io.pharos.app.generated.cluster;

import io.pharos.admin.internal.mirror.Mirror;
import io.pharos.admin.internal.mirror.MirrorSearch;
import io.pharos.admin.internal.mirror.Promotion;
import io.pharos.admin.internal.mirror.RegionChanges;
import io.pharos.admin.internal.mirror.TailRecovery;
import io.pharos.admin.internal.rpc.AdminException;
import java.util.List;
import java.util.Set;

/** One broker group in two regions, each of which has a controller and one replica. */
final class TwoRegions extends Cluster {
    private static final List<String> REGIONS = List.of("east", "west");

    TwoRegions(Servers servers) {
        super(servers);
        servers.start(layout -> layout.regions(REGIONS.get(0), REGIONS.get(1)).elected("a", 1, "minInSyncReplicas=1"));
        servers.nodes().forEach(Node::start);
        awaitServing("a");
    }

    @Override
    void awaitServing(String broker) {
        awaitReplicated();
        super.awaitServing(broker);
    }

    @Override
    public boolean hasStandby() {
        return true;
    }

    private Node standby() {
        return servers.nodes().stream()
                .filter(node -> !node.isMaster())
                .findFirst()
                .orElseThrow();
    }

    private String regionOf(Node node) {
        return REGIONS.get(servers.nodes().indexOf(node));
    }

    /** Repeats a command until a node is the master, because a busy machine can cause a refusal. */
    private void makeMaster(Node node, Command command) {
        Patience.until("region " + regionOf(node) + " is active", () -> {
            try {
                if (!node.isMaster()) {
                    Mirror mirror = MirrorSearch.everywhere(admin()).value().get(0);
                    command.run(new RegionChanges(admin(), Patience.LONG), mirror, regionOf(node));
                }
                return node.isMaster();
            } catch (InterruptedException interrupted) {
                throw AdminException.interrupted();
            }
        });
    }

    private interface Command {
        void run(RegionChanges changes, Mirror mirror, String region) throws InterruptedException;
    }

    @Override
    public void moveMaster() {
        Node master = master("a");
        makeMaster(standby(), (changes, mirror, region) -> {
            changes.checkSwitch(mirror, region);
            changes.switchTo(mirror, region);
        });
        Patience.until("the old master is a standby", () -> !master.isMaster());
        awaitServing("a");
    }

    private TailRecovery savedMessages() {
        return new TailRecovery(
                admin(), MirrorSearch.everywhere(admin()).value().getFirst(), Set.of(), Set.of());
    }

    @Override
    public void recover() {
        TailRecovery saved = savedMessages();
        saved.resend(saved.list(0));
    }

    /** The standby is cut off, the active region fails, the standby is promoted, and the failed region returns. */
    @Override
    public void losing(String broker, Runnable action) {
        Node master = master(broker);
        Node standby = standby();
        savedMessages().delete();
        awaitReplicated();
        standby.stop();
        action.run();
        master.stop();
        standby.start();
        makeMaster(
                standby,
                (changes, mirror, region) -> changes.promote(
                        mirror,
                        Promotion.previewAll(List.of(mirror), region, false).getFirst()));
        master.start();
        awaitServing(broker);
    }
}
