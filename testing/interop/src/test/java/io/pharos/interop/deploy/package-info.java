/** The Helm chart, the alert rules and the dashboard that the archive ships. */
@NullMarked
package io.pharos.interop.deploy;

import org.jspecify.annotations.NullMarked;
