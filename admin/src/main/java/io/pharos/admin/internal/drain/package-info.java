/** Takes a broker out of service without losing or stranding messages. */
@NullMarked
package io.pharos.admin.internal.drain;

import org.jspecify.annotations.NullMarked;
