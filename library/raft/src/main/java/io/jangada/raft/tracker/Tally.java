// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.tracker;

import io.jangada.raft.quorum.VoteResult;

/**
 * The votes of an election so far. Immutable.
 *
 * @param granted the number of voters that have agreed
 * @param rejected the number of voters that have refused
 * @param result the state of the election
 */
public record Tally(int granted, int rejected, VoteResult result) {}
