/** The broker's role, and the services that run only on a master. */
@NullMarked
package io.pharos.broker.core.role;

import org.jspecify.annotations.NullMarked;
