/**
 * Assembles the broker. Each subpackage is a layer, and each package in a layer is a subject with its features.
 *
 * <p>Pharos works around these habits of other clients. Go 2.1.2 hashes tags outside ASCII differently from Java, and
 * C++ 2.2.0 does so for all tags, so the broker computes the hashes from the subscribed tags. Go sends replies with an
 * empty body, and marks plain replies of 4 KiB or more as compressed; the broker accepts both, and clears the wrong
 * flag. C++ marks a batch with {@code 1} instead of {@code true}. The dashboard cannot list an ACL entry without
 * {@code sourceIps}, so such an entry is listed with an empty one.
 */
@NullMarked
package io.pharos.broker;

import org.jspecify.annotations.NullMarked;
