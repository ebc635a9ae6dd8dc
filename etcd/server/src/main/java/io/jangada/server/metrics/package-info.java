/** The metrics of a member. They have etcd's names if they have etcd's meaning. Any thread may count. */
@NullMarked
package io.jangada.server.metrics;

import org.jspecify.annotations.NullMarked;
