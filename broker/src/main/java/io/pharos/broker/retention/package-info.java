/** The layer that decides how long messages stay, and on which tier. */
package io.pharos.broker.retention;
