package io.pharos.app.apply;

import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.quota.QuotaSubject;

/** A topic, consumer group, user or quota of a cluster file. */
record Target(CatalogKind type, String name) {

    static Target of(QuotaSubject quota) {
        return new Target(CatalogKind.QUOTA, quota.toString());
    }
}
