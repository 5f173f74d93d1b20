/** Requests to the controller, and its state. */
@NullMarked
package io.pharos.protocol.internal.controller;

import org.jspecify.annotations.NullMarked;
