/** What the modules {@code grpc} and {@code http} share. This package has the feature that gives them the broker. */
@NullMarked
package io.pharos.broker.frontend;

import org.jspecify.annotations.NullMarked;
