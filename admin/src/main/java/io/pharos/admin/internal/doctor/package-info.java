/** Finds common faults in a cluster and names their remedies. */
@NullMarked
package io.pharos.admin.internal.doctor;

import org.jspecify.annotations.NullMarked;
