/** The run-time settings that the replicas of a group share. */
@NullMarked
package io.pharos.broker.settings.internal;

import org.jspecify.annotations.NullMarked;
