/** The layer of the tables that all messages depend on: topics, groups, offsets and users, and their registration. */
package io.pharos.broker.state;
