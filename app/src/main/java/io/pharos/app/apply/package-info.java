/** A cluster's topics, groups, users and quotas as a YAML file. */
@NullMarked
package io.pharos.app.apply;

import org.jspecify.annotations.NullMarked;
