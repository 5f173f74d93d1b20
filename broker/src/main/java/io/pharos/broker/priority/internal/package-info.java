/** Message priorities. */
@NullMarked
package io.pharos.broker.priority.internal;

import org.jspecify.annotations.NullMarked;
