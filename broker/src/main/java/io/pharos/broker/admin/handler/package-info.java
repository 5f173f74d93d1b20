/**
 * Operators' requests and queries for topics, groups, offsets, messages and settings, and the scans that find stalled
 * groups and lost messages. A request of a single feature stays with that feature.
 */
@NullMarked
package io.pharos.broker.admin.handler;

import org.jspecify.annotations.NullMarked;
