/** The name server configuration: its keys, file locations and live settings. */
@NullMarked
package io.pharos.nameserver.config;

import org.jspecify.annotations.NullMarked;
