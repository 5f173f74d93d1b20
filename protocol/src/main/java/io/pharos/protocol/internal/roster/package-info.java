/**
 * The name servers' roster of broker groups.
 *
 * <p>A group's {@code state} is {@code MEMBER}, {@code RETIRED} after a drain or a removal, or {@code OUTDATED} while a
 * retired group waits for its undrain. A member that has missed a deletion, or a revocation outside the catalog, has {@code missedChange}
 * until its master registers. Of two versions of a group, the one with the higher {@code admissionStamp} counts, and then the one
 * with the higher {@code stamp}. {@code admissionStamp} is the stamp of the last version that became or ceased to be
 * {@code OUTDATED}. The response to GET_DECISIONS has the roster in the field {@code pharosRoster}.
 * CHANGE_BROKER_ROSTER (31007) has the field {@code brokerName}, and {@code state}, {@code removedReplica} or
 * {@code missedChange}.
 *
 * <p>A registration can have the field {@code pharosStoreId}, of 16 hexadecimal digits, which the roster lists in
 * {@code stores}. If a master replaces the recorded store, the group also has {@code lostStore} and
 * {@code lostStoreAddress}, until that store returns or a change sets the {@code state}. The response has
 * {@code pharosReplacesStore} if the group's master had another store before. A broker that a name server has not
 * accepted says why in {@code pharosRegistrationProblem} of its runtime information.
 *
 * <ul>
 *   <li>{@code pharosLogOrigin} in a registration: under a controller, when the log's first epoch began
 *   <li>{@code pharosInheritedStore} in a registration: the store had messages before it had its identity, as after a
 *       restore.
 *   <li>{@code pharosSecuredStore} in a registration: the broker authenticates its callers.
 *   <li>{@code pharosStoreRuns} in a registration: see {@code StoreRuns}. The roster has the latest as {@code storeRun}, with {@code storeRunMillis}.
 *   <li>{@code pharosUndoneProgress} in the response: the progress of a run that the accepted store lacks
 *   <li>{@code pharosRemovedGroups} in a registration and its response: see {@code RemovedGroups}.
 *   <li>{@code pharosForgottenGroups} in a registration: a roster with the groups that the name servers have lost.
 *   <li>{@code pharosRouteUsage} in a registration and its response: see {@code RouteUsage}.
 *   <li>{@code pharosStoreChange} in the response: the id of the group's last change of store, for a day
 *   <li>{@code pharosFormerName} in the response: {@code CLUSTER/NAME} before the last rename
 *   <li>{@code pharosStoreRefused} in a refusal: the store is outdated, superseded or a clone.
 *   <li>{@code pharosAwaitsUndrain} in a refusal: an undrain ends it.
 *   <li>{@code pharosClone} in a refusal, and in later registrations: another group runs with this store. The roster lists
 *       refused brokers in {@code clones}, with {@code name}, {@code address} and {@code original}.
 * </ul>
 *
 * <p>A name server that lacks the topics of absent members lists their names in the field {@code pharosAbsent} of
 * GET_DECISIONS, one in a line. The same field of the response has one of them, as
 * {@code {"cluster":"DefaultCluster","broker":"broker-b","topics":{"Orders":8}}}.
 */
@NullMarked
package io.pharos.protocol.internal.roster;

import org.jspecify.annotations.NullMarked;
