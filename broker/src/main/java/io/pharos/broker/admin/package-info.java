/** The highest layer: what operators change, limit and inspect. */
package io.pharos.broker.admin;
