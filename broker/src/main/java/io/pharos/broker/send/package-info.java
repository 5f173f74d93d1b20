/** The layer that stores messages: ordinary sends, and a subject for each further way to send. */
package io.pharos.broker.send;
