package io.pharos.protocol.internal.roster;

import java.util.regex.Pattern;

/** The identity of a broker's store directory. Apache RocketMQ and Pharos 1.0 have none. */
public final class StoreId {
    /** The field of a registration that has it. */
    public static final String FIELD = "pharosStoreId";

    /** The field of the response that tells a master that its group had another store before. */
    public static final String REPLACES = "pharosReplacesStore";

    /** The field of the response that has the id of the group's last change of store, for a day after it. */
    public static final String CHANGE = "pharosStoreChange";

    /** The field of the response that has {@link RosterEntry#formerName}. */
    public static final String FORMER_NAME = "pharosFormerName";

    /** The field of a refusal that says that the store is a copy. The broker repeats it in its later registrations. */
    public static final String CLONE = "pharosClone";

    /** The field of a refusal that says that the store must not serve clients. */
    public static final String REFUSED = "pharosStoreRefused";

    /** The field of a refusal that says that an undrain ends it. */
    public static final String AWAITS_UNDRAIN = "pharosAwaitsUndrain";

    /** The file in a store by which it remembers that refusal. */
    public static final String COPY_FILE = "refused-copy";

    private static final Pattern FORM = Pattern.compile("[0-9a-f]{16}");

    private StoreId() {}

    public static boolean isValid(String id) {
        return FORM.matcher(id).matches();
    }
}
