/** The benchmark of the Spring Boot starter. */
@NullMarked
package io.pharos.bench.spring;

import org.jspecify.annotations.NullMarked;
