package io.pharos.app.generated;

import io.pharos.app.generated.model.Rule;
import java.util.Optional;

/** Promises that the product is known to break. There is none. */
enum KnownDisagreement {
    ;

    static Optional<KnownDisagreement> explaining(Rule rule, History run) {
        return Optional.empty();
    }
}
