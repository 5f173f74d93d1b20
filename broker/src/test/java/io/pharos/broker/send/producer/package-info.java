/** Tests of sends: rejections, stored messages and retries. */
@NullMarked
package io.pharos.broker.send.producer;

import org.jspecify.annotations.NullMarked;
