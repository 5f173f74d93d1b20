/** Users, their rights, and the decisions on requests. */
@NullMarked
package io.pharos.broker.access.internal;

import org.jspecify.annotations.NullMarked;
