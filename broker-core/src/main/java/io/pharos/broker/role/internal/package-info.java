/** The broker's role, and the services that run only on a master. */
@NullMarked
package io.pharos.broker.role.internal;

import org.jspecify.annotations.NullMarked;
