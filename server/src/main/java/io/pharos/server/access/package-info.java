/** Access control: the plane of each request, the requirements for its sender, and the audit log. */
@NullMarked
package io.pharos.server.access;

import org.jspecify.annotations.NullMarked;
