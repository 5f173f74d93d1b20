/** The benchmark of single brokers. */
@NullMarked
package io.pharos.bench.broker;

import org.jspecify.annotations.NullMarked;
