/** Load generators. {@code Generator} sends prepared frames, so that it is cheap and shares no code with a server. */
@NullMarked
package io.pharos.bench.load;

import org.jspecify.annotations.NullMarked;
