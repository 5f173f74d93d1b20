/** Rules for topics that the broker and the command line share. */
@NullMarked
package io.pharos.broker.topic.internal;

import org.jspecify.annotations.NullMarked;
