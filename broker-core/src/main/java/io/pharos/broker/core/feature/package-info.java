/** What a feature is, and what it can contribute to a broker. */
@NullMarked
package io.pharos.broker.core.feature;

import org.jspecify.annotations.NullMarked;
