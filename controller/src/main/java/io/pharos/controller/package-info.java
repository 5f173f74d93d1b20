/** Elects masters and keeps sync state sets, on Apache Ratis. */
@NullMarked
package io.pharos.controller;

import org.jspecify.annotations.NullMarked;
