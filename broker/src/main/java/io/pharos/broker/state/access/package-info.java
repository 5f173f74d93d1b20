/**
 * Users, their rights, and the decisions on requests.
 *
 * <p>Waiting pulls and pops that a change forbids end with code 16. A slave applies a change when it has replicated it,
 * so one that is cut off from its master keeps the old rights.
 */
@NullMarked
package io.pharos.broker.state.access;

import org.jspecify.annotations.NullMarked;
