/** The configuration of a member: etcd's flags, parsed and checked. Immutable values. */
@NullMarked
package io.jangada.server.config;

import org.jspecify.annotations.NullMarked;
