/** Tests of decisions and their store on real directories. */
@NullMarked
package io.pharos.nameserver.fence;

import org.jspecify.annotations.NullMarked;
