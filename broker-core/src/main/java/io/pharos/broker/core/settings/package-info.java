/** The run-time settings that the replicas of a group share. */
@NullMarked
package io.pharos.broker.core.settings;

import org.jspecify.annotations.NullMarked;
