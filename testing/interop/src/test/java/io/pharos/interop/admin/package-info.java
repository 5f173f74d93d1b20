/** The drain and the administrative operations with Apache RocketMQ's servers and clients. */
@NullMarked
package io.pharos.interop.admin;

import org.jspecify.annotations.NullMarked;
