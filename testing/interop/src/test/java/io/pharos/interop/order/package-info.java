/** The order of keys while a cluster changes, with several instances of each kind of producer. */
@NullMarked
package io.pharos.interop.order;

import org.jspecify.annotations.NullMarked;
