/** Tests of tables in files. */
@NullMarked
package io.pharos.broker.core.table;

import org.jspecify.annotations.NullMarked;
