/** The broker's registration with name servers, and its status. */
@NullMarked
package io.pharos.broker.registration;

import org.jspecify.annotations.NullMarked;
