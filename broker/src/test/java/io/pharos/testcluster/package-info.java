/**
 * Starts name servers and brokers in a test's JVM; see {@link io.pharos.testcluster.TestCluster}. Other modules get this package
 * from the broker's test jar.
 *
 * <p>Only {@link io.pharos.testcluster.LocalBackend} changes the product's defaults or starts threads. The other classes wait by
 * sleeping on the calling thread, so they also run in virtual time.
 */
package io.pharos.testcluster;
