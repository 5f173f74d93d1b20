/** The layer that features plug into. It depends on no feature. */
package io.pharos.broker.core;
