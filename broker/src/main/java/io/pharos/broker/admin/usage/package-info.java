/** Reports what a broker stores, by topic and tier. */
@NullMarked
package io.pharos.broker.admin.usage;

import org.jspecify.annotations.NullMarked;
