/** Tests of sends: rejections, stored messages and retries. */
@NullMarked
package io.pharos.broker.send;

import org.jspecify.annotations.NullMarked;
