/** The layer of connected clients, their filters and their statistics, which sends and reads share. */
package io.pharos.broker.client;
