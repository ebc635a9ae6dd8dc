// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace.internal;

import io.jangada.raft.model.Entry;
import io.jangada.raft.model.HardState;
import java.util.List;

/**
 * The contents of a Ready, without the data of its entries. Immutable.
 *
 * @param number its place among all Readys since the group's start, from 1
 * @param nanos when Node handed it out, by the host's clock
 * @param entries to save
 * @param committed the entries to apply
 * @param hardState {@link HardState#EMPTY} if it has not changed
 * @param snapshot the index of the snapshot to save; 0 if there is none
 * @param messages the type of each message to send
 * @param readCount the rounds of reads that are confirmed
 */
public record ReadySummary(long number, long nanos, Span entries, Span committed,
        HardState hardState, long snapshot, List<MessageType> messages, int readCount) {

    /** Copies the list. */
    public ReadySummary {
        messages = List.copyOf(messages);
    }

    /** The indexes from {@code first} to {@code last}, both included. */
    public record Span(long first, long last) {
        /** No entries. */
        public static final Span EMPTY = new Span(1, 0);

        /** The indexes of {@code entries}. */
        public static Span of(List<Entry> entries) {
            return entries.isEmpty()
                    ? EMPTY
                    : new Span(entries.getFirst().index(), entries.getLast().index());
        }
    }
}
