/** Results as JSON, for the command line and the console. */
@NullMarked
package io.pharos.admin.internal.json;

import org.jspecify.annotations.NullMarked;
