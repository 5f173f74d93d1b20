/**
 * Generated programs for Apache RocketMQ's unmodified clients. They check only what an application sees, against a model of
 * the manual and against Apache RocketMQ's own servers. {@code design/testing.md} says how to run and extend them.
 */
package io.pharos.interop.program;
