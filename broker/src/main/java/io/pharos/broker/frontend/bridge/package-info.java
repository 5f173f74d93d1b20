/** The broker as a front end for another protocol sees it. */
@NullMarked
package io.pharos.broker.frontend.bridge;

import org.jspecify.annotations.NullMarked;
