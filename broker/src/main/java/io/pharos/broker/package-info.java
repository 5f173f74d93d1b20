/** Assembles the broker. Its features are in the subpackages, by subject. */
@NullMarked
package io.pharos.broker;

import org.jspecify.annotations.NullMarked;
