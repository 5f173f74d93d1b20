/** File access shared by the parts of the store. */
@NullMarked
package io.pharos.store.file;

import org.jspecify.annotations.NullMarked;
