/** A cluster's topics, groups, users and quotas as a YAML file. */
@NullMarked
package io.pharos.app.internal.apply;

import org.jspecify.annotations.NullMarked;
