package io.pharos.broker.admin.catalog;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import java.util.Locale;

/** The subject of an entry. */
record Key(CatalogKind kind, String name) implements Comparable<Key> {
    void write(Encoder out) {
        out.text(kind.name()).text(name);
    }

    static Key read(Decoder in) {
        return new Key(CatalogKind.valueOf(in.text()), in.text());
    }

    @Override
    public int compareTo(Key other) {
        return kind == other.kind ? name.compareTo(other.name) : kind.compareTo(other.kind);
    }

    @Override
    public String toString() {
        return kind.name().toLowerCase(Locale.ROOT) + (kind == CatalogKind.QUOTA ? " of " : " ") + Quoted.bounded(name);
    }
}
