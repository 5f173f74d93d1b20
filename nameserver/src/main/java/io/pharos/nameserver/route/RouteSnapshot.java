package io.pharos.nameserver.route;

import io.pharos.protocol.internal.roster.AbsentGroup;
import java.util.List;

/**
 * The content of a stored route snapshot.
 *
 * @param groups those that were registered
 * @param absent the members of the roster that were not
 */
record RouteSnapshot(List<RestoredGroup> groups, List<AbsentGroup> absent) {}
