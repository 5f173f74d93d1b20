package io.pharos.broker.retention.tier;

import io.pharos.protocol.frame.Quoted;
import io.pharos.store.object.NoSuchObjectException;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.tier.CatalogChange;
import io.pharos.store.tier.ObjectCatalog;
import io.pharos.store.tier.Pack;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The object that records which store may write under a prefix.
 *
 * @param broker the cluster and the broker name, which tell copies of one data directory apart. Empty after a restore
 */
record Owner(ObjectCatalog.Identity identity, String broker) {
    static final String KEY = "owner";

    private static final Pattern FORMAT =
            Pattern.compile("store=([0-9a-f-]{36})\ngeneration=([0-9]{1,4})\nbroker=(.*)\n");

    /** Null if the prefix has none. */
    static @Nullable Owner read(ObjectStore objects) throws IOException {
        Matcher text;
        try {
            text = FORMAT.matcher(new String(objects.get(KEY), StandardCharsets.UTF_8));
        } catch (NoSuchObjectException none) {
            return null;
        }
        if (!text.matches()) {
            throw new IOException(
                    "the object " + KEY + " in " + objects.url()
                            + " is corrupt, or no broker wrote it; check tieredStoreUrl, and if that is right, delete the object");
        }
        return new Owner(new ObjectCatalog.Identity(text.group(1), Integer.parseInt(text.group(2))), text.group(3));
    }

    void write(ObjectStore objects) throws IOException {
        objects.put(KEY, encode());
    }

    byte[] encode() {
        return (String.join("\n", lines()) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private List<String> lines() {
        return List.of("store=" + identity.id(), "generation=" + identity.generation(), "broker=" + broker);
    }

    /** Whether this is the group's owner, as far as a replica that may not have the claim yet can tell. */
    boolean isOf(ObjectCatalog catalog, TierSettings settings) {
        return broker.equals(brokerOf(settings)) && (catalog.identity() == null || identity.equals(catalog.identity()));
    }

    private static String brokerOf(TierSettings settings) {
        return settings.cluster() + "/" + settings.brokerName();
    }

    /** A copy of a store, such as a drill, would find its objects too, so only an operator can tell who the owner is. */
    private static IOException missing(ObjectStore objects, ObjectCatalog catalog, String broker) throws IOException {
        List<Pack> packs = catalog.packs();
        String newest = packs.isEmpty()
                ? catalog.backups().getLast().key()
                : packs.getLast().key();
        if (objects.head(newest).isEmpty()) {
            return new IOException(
                    objects.url() + " lacks the object " + KEY + ", so it is not where this broker has uploaded its"
                            + " messages; correct tieredStoreUrl, or mount or restore the tier");
        }
        return new IOException(objects.url() + " has this broker's messages but has lost the object " + KEY
                + ", so nothing is uploaded or deleted."
                + " Unless this broker is a drill or a restore has replaced it, store that object with the lines "
                + new Owner(Objects.requireNonNull(catalog.identity()), broker).lines());
    }

    /** Claims a prefix without an owner, and throws if another store or broker owns it. */
    static void require(ObjectStore objects, CatalogLog log, TierSettings settings) throws IOException {
        String broker = brokerOf(settings);
        Owner owner = read(objects);
        ObjectCatalog catalog = log.catalog();
        if (owner == null && !(catalog.packs().isEmpty() && catalog.backups().isEmpty())) {
            throw missing(objects, catalog, broker);
        }
        if (owner == null && catalog.identity() == null) {
            log.commit(new CatalogChange.Claim(
                    new ObjectCatalog.Identity(UUID.randomUUID().toString(), 0)));
        }
        ObjectCatalog.Identity own = catalog.identity();
        if (own != null
                && (owner == null
                        || owner.equals(new Owner(own, ""))
                        || owner.equals(new Owner(own, settings.formerName().get()))
                        || (owner.broker.equals(broker) && own.succeeds(owner.identity)))) {
            new Owner(own, broker).write(objects);
        } else if (own != null
                && owner != null
                && owner.broker.isEmpty()
                && owner.identity.generation() > own.generation()) {
            throw new IOException(objects.url() + " belongs to another store, which pharos restore has created and no"
                    + " broker has run yet, so nothing is uploaded or deleted. If that restore lacked --drill by mistake,"
                    + " repeat it with --drill. If its directory is gone, replace the object " + KEY
                    + " with the lines "
                    + new Owner(own, broker).lines());
        } else if (own == null || !new Owner(own, broker).equals(owner)) {
            throw new IOException(objects.url() + " belongs to another store" + describe(owner)
                    + ", so nothing is uploaded or deleted;"
                    + " give each broker group a prefix of its own, or take this one over with pharos restore");
        }
    }

    private static String describe(@Nullable Owner owner) {
        return owner == null || owner.broker.isEmpty() ? "" : ", of the broker " + Quoted.bounded(owner.broker);
    }
}
