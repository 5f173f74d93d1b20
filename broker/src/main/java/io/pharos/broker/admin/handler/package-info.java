/** Request handlers, one class per subject. They get their dependencies by constructor and use no sockets. */
@NullMarked
package io.pharos.broker.admin.handler;

import org.jspecify.annotations.NullMarked;
