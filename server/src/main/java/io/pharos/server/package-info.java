/**
 * The infrastructure that every server needs: it turns the configuration into a transport, access rules, metrics and
 * probes.
 */
@NullMarked
package io.pharos.server;

import org.jspecify.annotations.NullMarked;
