// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryType;
import io.jangada.raftnode.GroupConfig;
import io.jangada.wal.StoredGroup;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Decides whether a member is its group's only voter. Such a member commits without messages, and nobody can repair it. */
public final class OnlyVoter {
    private static final long PAGE_BYTES = 1 << 20;

    private OnlyVoter() {}

    /** Whether {@code member} alone votes in {@code members}. Learners do not count. */
    public static boolean is(long member, ConfState members) {
        return !members.isJoint() && members.voters().size() == 1
                && members.voters().getFirst() == member;
    }

    /** Whether the log shows that {@code member} alone votes: at its mark, and no entry adds a voter. Blocks while it reads. */
    public static boolean isByLog(long member, StoredGroup log) throws IOException {
        if (!is(member, log.mark().confState())) {
            return false;
        }
        List<Entry> page = log.read(log.mark().index() + 1, PAGE_BYTES);
        while (!page.isEmpty()
                && page.stream().noneMatch(OnlyVoter::addsVoter)) {
            page = log.read(page.getLast().index() + 1, PAGE_BYTES);
        }
        return page.isEmpty();
    }

    private static boolean addsVoter(Entry entry) {
        return steps(entry).stream().anyMatch(step -> step.type() == ConfChangeType.ADD_NODE);
    }

    /**
     * The voters besides {@code member} at the end of the log. An uncommitted demotion counts, because
     * the next leader may commit it. Blocks while it reads.
     */
    public static Set<Long> otherVoters(long member, StoredGroup log) throws IOException {
        Set<Long> voters = new HashSet<>(log.mark().confState().voters());
        List<Entry> page = log.read(log.mark().index() + 1, PAGE_BYTES);
        while (!page.isEmpty()) {
            page.forEach(entry -> update(voters, entry));
            page = log.read(page.getLast().index() + 1, PAGE_BYTES);
        }
        voters.remove(member);
        return voters;
    }

    private static void update(Set<Long> voters, Entry entry) {
        for (ConfChangeSingle step : steps(entry)) {
            if (step.type() == ConfChangeType.ADD_NODE) {
                voters.add(step.nodeId());
            } else if (step.type() != ConfChangeType.UPDATE_NODE) {
                voters.remove(step.nodeId());
            }
        }
    }

    private static List<ConfChangeSingle> steps(Entry entry) {
        return entry.type() == EntryType.NORMAL
                ? List.of()
                : ConfChangeCodec.decode(entry.type(), entry.data()).map(ConfChange::changes)
                        .orElse(List.of());
    }

    /** Whether the program names no other member. That proves nothing: the list may be outdated, or the member may have joined. */
    public static boolean isByConfig(GroupConfig config) {
        return config.members().size() == 1;
    }
}
