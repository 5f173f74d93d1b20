/** Adds quotas to a broker. */
@NullMarked
package io.pharos.broker.quota.internal.feature;

import org.jspecify.annotations.NullMarked;
