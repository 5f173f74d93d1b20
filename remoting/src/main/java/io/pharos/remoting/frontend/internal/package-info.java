/** What a front end other than remoting passes to the request pipeline. */
@NullMarked
package io.pharos.remoting.frontend.internal;

import org.jspecify.annotations.NullMarked;
