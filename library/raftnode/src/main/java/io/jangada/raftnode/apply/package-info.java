/**
 * From a proposal to its result: numbers the proposals of this member, gives committed entries to the state machine, and answers
 * their proposers.
 */
@NullMarked
package io.jangada.raftnode.apply;

import org.jspecify.annotations.NullMarked;
