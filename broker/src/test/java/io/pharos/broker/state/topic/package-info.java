/** Tests of the table of topics. */
@NullMarked
package io.pharos.broker.state.topic;

import org.jspecify.annotations.NullMarked;
