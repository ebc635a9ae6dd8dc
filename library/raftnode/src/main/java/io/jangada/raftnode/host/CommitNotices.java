// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raft.model.Message;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.Inbox;
import io.jangada.raftnode.state.Laziness;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends a leader's appends, and saves those that only tell a follower the commit index (etcd raft: bcastAppend after a commit). The next
 * entries carry the commit index too, so such a notice may wait for them:
 *
 * <ul>
 * <li>It never waits if the follower waits for the commit: for its own proposal or a read, for example.
 * <li>For a {@linkplain Laziness lazy} follower, it waits until the next tick.
 * <li>For other followers it waits 300 µs, if entries followed the last notice within that time.
 * </ul>
 *
 * <p>Belongs to the node loop.
 */
final class CommitNotices {
    private static final long HELD_NANOS = 300_000;

    private static final class Follower {
        /** The highest index whose commit the follower waits for. */
        private long awaited;
        /** The commit index in the last append that was sent. */
        private long told;
        private Message.@Nullable AppendRequest held;
    }

    private final Group group;
    private final Inbox inbox;
    private final Consumer<Message> out;
    private final Map<Long, Follower> followers = new TreeMap<>();
    /** When the core made the last notice, if it has made no append with entries since. */
    private long noticeNanos;
    private boolean isAfterNotice;
    private boolean entriesFollowSoon = true;
    private boolean isScheduled;

    CommitNotices(Group group, Inbox inbox, Consumer<Message> out) {
        this.group = group;
        this.inbox = inbox;
        this.out = out;
    }

    void send(Message.AppendRequest append) {
        Follower follower = followers.computeIfAbsent(append.to(), _ -> new Follower());
        if (!append.entries().isEmpty()) {
            follower.awaited = Math.max(follower.awaited,
                    group.laziness().lastAwaited(append.entries(), append.to()));
            entriesFollow();
            send(follower, append);
        } else if (append.commit() <= follower.told) {
            send(follower, append); // It has no news, so it probes the follower's log.
        } else {
            notice(follower, append);
        }
    }

    private void entriesFollow() {
        if (isAfterNotice) {
            isAfterNotice = false;
            entriesFollowSoon = group.nanos() - noticeNanos <= HELD_NANOS;
        }
    }

    private void notice(Follower follower, Message.AppendRequest notice) {
        isAfterNotice = true;
        noticeNanos = group.nanos();
        if (follower.told < follower.awaited) {
            send(follower, notice);
        } else if (group.health().isLazy(notice.to())) {
            follower.held = notice;
        } else if (entriesFollowSoon) {
            follower.held = notice;
            schedule();
        } else {
            send(follower, notice);
        }
    }

    private void schedule() {
        if (!isScheduled) {
            isScheduled = true;
            inbox.schedule(this::due, HELD_NANOS);
        }
    }

    private void due() {
        isScheduled = false;
        flush();
    }

    /** Records that {@code member} waits for the commit of {@code index}. */
    void awaits(long member, long index) {
        Follower follower = followers.get(member);
        if (follower != null && follower.told < index) {
            follower.awaited = Math.max(follower.awaited, index);
            flush(follower);
        }
    }

    /** Sends all notices that wait. */
    void flush() {
        followers.values().forEach(this::flush);
    }

    private void flush(Follower follower) {
        if (follower.held != null) {
            send(follower, follower.held);
        }
    }

    private void send(Follower follower, Message.AppendRequest append) {
        follower.held = null;
        follower.told = append.commit();
        out.accept(append);
    }

    /** Forgets the followers that have left the group. */
    void forgetRemoved() {
        if (followers.size() >= group.status().confState().voters().size()) {
            followers.keySet().retainAll(group.members());
        }
    }
}
