/** What broker groups share, and where they differ. {@code apply}, {@code broker add} and {@code doctor} all compare by it. */
@NullMarked
package io.pharos.admin.internal.compare;

import org.jspecify.annotations.NullMarked;
