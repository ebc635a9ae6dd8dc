/**
 * The snapshots of a group: makes the state durable so that the log can be cut, sends files to followers that lag, and receives them.
 */
@NullMarked
package io.jangada.raftnode.snapshots;

import org.jspecify.annotations.NullMarked;
