/**
 * JMH benchmarks of single steps: the codec, the route response and the registration diff. Run them with
 * {@code bench/jmh}. Each measures one step in one thread; the parent package measures whole requests.
 */
@NullMarked
package io.pharos.bench.micro;

import org.jspecify.annotations.NullMarked;
