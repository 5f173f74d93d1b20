/**
 * Tests each request from the peer's side: the whole request table on real stores, driven through the dispatcher
 * without a socket. These tests cover responses and rejections; the route package tests the routing rules.
 */
@NullMarked
package io.pharos.nameserver.handler;

import org.jspecify.annotations.NullMarked;
