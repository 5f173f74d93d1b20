/**
 * The HTTP API beside ElasticMQ, an in-memory queue with the API of Amazon SQS, and beside Pharos's Java client. One generator
 * serves all three: each of its threads has a connection, and waits for each response.
 */
@NullMarked
package io.pharos.bench.http;

import org.jspecify.annotations.NullMarked;
