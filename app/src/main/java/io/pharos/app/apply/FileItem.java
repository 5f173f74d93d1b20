package io.pharos.app.apply;

import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.quota.QuotaSubject;

/** A topic, consumer group, user or quota of a cluster file. */
record FileItem(CatalogKind type, String name) {

    static FileItem of(QuotaSubject quota) {
        return new FileItem(CatalogKind.QUOTA, quota.toString());
    }
}
