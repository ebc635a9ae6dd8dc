/** This member, from the services' point of view: proposals, reads and headers. Thread-safe. */
@NullMarked
package io.jangada.server.member;

import org.jspecify.annotations.NullMarked;
