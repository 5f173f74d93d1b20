/**
 * The configuration of a server: every key declared once, read from Apache RocketMQ's file, environment and system
 * properties, immutable, and changed at run time only through an allow-list. Nothing here reads the environment itself.
 */
@NullMarked
package io.pharos.server.config;

import org.jspecify.annotations.NullMarked;
