/** Watches or polls the routes of topics. */
@NullMarked
package io.pharos.client.route;

import org.jspecify.annotations.NullMarked;
