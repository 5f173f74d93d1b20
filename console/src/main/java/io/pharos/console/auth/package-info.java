/** Users, roles and sessions. */
@NullMarked
package io.pharos.console.auth;

import org.jspecify.annotations.NullMarked;
