/** Manages topics, consumer groups and offsets from an application. Start with {@link io.pharos.admin.PharosAdmin}. */
@NullMarked
package io.pharos.admin;

import org.jspecify.annotations.NullMarked;
