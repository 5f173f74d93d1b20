/** The descriptors of requests, and the pipeline that they drive. */
@NullMarked
package io.pharos.broker.request.internal;

import org.jspecify.annotations.NullMarked;
