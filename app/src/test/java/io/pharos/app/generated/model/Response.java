package io.pharos.app.generated.model;

import java.util.ArrayList;
import java.util.List;

/**
 * The response to one pop, as far as the model has checked it.
 *
 * @param maxRun the most messages of one key that its consumer may get in a group with order per key
 */
public record Response(int maxRun, List<Lease> leases) {
    public Response(int maxRun) {
        this(maxRun, new ArrayList<>());
    }
}
