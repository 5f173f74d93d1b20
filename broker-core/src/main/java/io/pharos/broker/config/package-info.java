/** The broker's configuration: its own keys and Apache RocketMQ's, its file locations, and its live settings. */
@NullMarked
package io.pharos.broker.config;

import org.jspecify.annotations.NullMarked;
