/** The broker as a front end for another protocol sees it, and the leases that it renews for push consumers. */
@NullMarked
package io.pharos.broker.frontend.bridge;

import org.jspecify.annotations.NullMarked;
