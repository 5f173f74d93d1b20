/** The roster: which broker groups and stores belong to the cluster, and which are refused. */
@NullMarked
package io.pharos.nameserver.roster;

import org.jspecify.annotations.NullMarked;
