/** Quotas of users and topics, on all broker groups of a cluster. */
@NullMarked
package io.pharos.admin.internal.quota;

import org.jspecify.annotations.NullMarked;
