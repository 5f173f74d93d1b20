/** Users, roles and sessions. */
@NullMarked
package io.pharos.console.internal.auth;

import org.jspecify.annotations.NullMarked;
