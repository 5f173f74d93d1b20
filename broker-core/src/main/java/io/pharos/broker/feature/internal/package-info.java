/** What a feature is, and what it can contribute to a broker. */
@NullMarked
package io.pharos.broker.feature.internal;

import org.jspecify.annotations.NullMarked;
