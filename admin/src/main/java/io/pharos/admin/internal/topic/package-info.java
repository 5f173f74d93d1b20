/** Topic administration. */
@NullMarked
package io.pharos.admin.internal.topic;

import org.jspecify.annotations.NullMarked;
