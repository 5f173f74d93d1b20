/** The descriptors of requests, and the pipeline that they drive. */
@NullMarked
package io.pharos.broker.core.request;

import org.jspecify.annotations.NullMarked;
