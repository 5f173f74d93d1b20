/** Reports what a broker stores, by topic and tier. */
@NullMarked
package io.pharos.broker.usage.internal;

import org.jspecify.annotations.NullMarked;
