/** Tests of the key-value store on real directories. Files are corrupted by overwriting them. */
@NullMarked
package io.pharos.nameserver.kv;

import org.jspecify.annotations.NullMarked;
