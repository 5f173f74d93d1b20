/** Transactional messages: half messages, decisions and transaction checks. */
@NullMarked
package io.pharos.broker.transaction.internal;

import org.jspecify.annotations.NullMarked;
