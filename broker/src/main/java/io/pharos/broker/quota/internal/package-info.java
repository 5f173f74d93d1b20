/** Quotas of users and topics: their replicated table, and the throttling that enforces them. */
@NullMarked
package io.pharos.broker.quota.internal;

import org.jspecify.annotations.NullMarked;
