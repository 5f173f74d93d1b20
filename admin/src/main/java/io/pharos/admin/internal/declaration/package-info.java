/** Applies what an application declares at its start, and keeps what operators have changed since. */
@NullMarked
package io.pharos.admin.internal.declaration;

import org.jspecify.annotations.NullMarked;
