/**
 * Changes of leadership: an early first election after a start, transfers, and the hand-over before a member stops.
 */
@NullMarked
package io.jangada.raftnode.leadership;

import org.jspecify.annotations.NullMarked;
