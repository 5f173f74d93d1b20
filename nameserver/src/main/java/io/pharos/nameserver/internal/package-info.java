/** Types that the name server's packages share. They can change in any release. */
@NullMarked
package io.pharos.nameserver.internal;

import org.jspecify.annotations.NullMarked;
