/**
 * Keeps a member that lost data from voting, and brings it back: docs/internals/recovery.md. Begin with the table of states in {@code VotingRight}.
 */
@NullMarked
package io.jangada.raftnode.recovery;

import org.jspecify.annotations.NullMarked;
