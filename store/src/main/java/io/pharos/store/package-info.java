/**
 * The commit log and the data derived from it: consume queues, key index and checkpoint. Has no network code.
 *
 * <p>Batches. Most batches need nothing but storing, so {@code PlainBatch} scans them once and copies their messages
 * into the log without decoding them. A batch that is compressed, deduplicated or invalid, or has a non-ASCII property
 * or one that a send stage declares, is stored message by message. Both ways write the same bytes.
 *
 * <p>Batch topics. {@code ReadCursor} unpacks batches from the local disk and from tiered storage, so the broker's
 * features see ordinary records.
 *
 * <p>Flush. Synchronous flush uses group commit: records that arrive during one flush form the next group. Durability
 * is a future, so no thread waits. Under asynchronous flush, the event loop writes to the page cache. If that write
 * blocks, other event loops wait up to {@code osPageCacheBusyTimeOutMills} and then reject sends.
 *
 * <p>File writes, mapped reads. Flushing pages written through mmap causes TLB shootdowns on all cores and writes whole
 * large pages, so the log uses file writes. The indexer also reads the log as a file, because mapping all of it
 * inflates the process and slows page reclaim. Cold data is read as a file before the mapping is touched
 * ({@code CommitLog.load}): an I/O error in a mapping surfaces later, as an internal JVM error. A block counts as bad
 * only if direct reads of other blocks succeed ({@code DiskProbe}).
 *
 * <p>Cold reads prefetch their own records. The records of one queue are scattered over the log. {@code RangeLoader}
 * announces all ranges of a read to the kernel ({@code PagePrefetch}, with {@code madvise}) before it waits for the
 * first, so the disk serves them in parallel without further threads. It loads nothing beyond the read's limits, so the
 * group's quota of cold bytes covers the prefetch. Where the JVM denies native access, the ranges are read one after
 * another.
 *
 * <p>Recovery reads only what the checkpoint does not cover. The {@code queues} file has each queue's end, which
 * distinguishes a lost file from one that never existed.
 *
 * <p>Pull responses are slices of the log. A deleted segment leaves the log immediately, and its space is freed when
 * its last reader releases it.
 */
@NullMarked
package io.pharos.store;

import org.jspecify.annotations.NullMarked;
