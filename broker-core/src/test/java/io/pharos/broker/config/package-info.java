@NullMarked
package io.pharos.broker.config;

import org.jspecify.annotations.NullMarked;
