// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The addresses of a group's members. This class passes them on to the network. An address is a hint,
 * not replicated state: the newest one counts. Thread-safe: one lock, and a concurrent map for readers.
 */
public final class GroupPeers {
    private final GroupConfig config;
    private final HostPeers host;
    private final EventLoop nodeLoop;
    private final Executor background;
    private final AddressFile file;
    private final Map<Long, List<HostPort>> addresses = new ConcurrentSkipListMap<>();
    /** The members of the last applied configuration. */
    private Set<Long> present = Set.of();
    /** Whether the group's file says that this member is the only voter, as earlier releases wrote it. */
    private boolean hasOldAttachment;
    private boolean isClosed;
    private final AtomicBoolean isUnsaved = new AtomicBoolean();

    /**
     * Starts with the addresses of the address file and of the configuration. If both have a member, the
     * configuration counts. Reads the disk.
     *
     * @param host the peers of all groups
     * @param background writes the addresses
     */
    public GroupPeers(GroupConfig config, HostPeers host, EventLoop nodeLoop, Executor background) {
        this.config = config;
        this.host = host;
        this.nodeLoop = nodeLoop;
        this.background = background;
        file = host.file(config.group());
        file.read().forEach(one -> addresses.put(one.id(), one.addresses()));
        hasOldAttachment = !addresses.isEmpty() && file.isOfOnlyVoter();
        for (Member member : config.members()) {
            if (!member.addresses().isEmpty() || !addresses.containsKey(member.id())) {
                addresses.put(member.id(), member.addresses());
            }
        }
        host.use(config.group(), addresses.keySet());
    }

    /** The group starts with these members. */
    public synchronized void start(ConfState confState) {
        present = ids(confState);
        host.start(config.group(), present);
        addresses.keySet().removeIf(id -> !present.contains(id)
                && config.members().stream().noneMatch(one -> one.id() == id));
        addresses.forEach(host::listensAt);
        lookForVoters(confState);
    }

    /** Records whether this member is the only voter, so that nobody could repair it. */
    private void lookForVoters(ConfState confState) {
        if (host.voters(config.group(), confState)) {
            background.execute(host.book()::save);
        }
        if (hasOldAttachment && !host.isOnlyVoter(confState)) {
            hasOldAttachment = false;
            save();
        }
    }

    private void save() {
        isUnsaved.set(true);
        background.execute(this::saveNow);
    }

    private void saveNow() {
        synchronized (file) {
            if (isUnsaved.getAndSet(false)) {
                host.book().save();
                file.write(this::encode);
            }
        }
    }

    /** Finishes the writes of a stopped group. Its late tasks then leave the peers and the file to the next start. May block. */
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        saveNow();
    }

    /** The addresses of all members, for a joining member; any thread. */
    public Bytes encode() {
        return MemberAddresses.encode(members());
    }

    private List<Member> members() {
        List<Member> members = new ArrayList<>();
        addresses.forEach((id, where) -> members.add(new Member(id, where)));
        return members;
    }

    /** Where {@code member} listens; empty if that is not known. Any thread. */
    public List<HostPort> addresses(long member) {
        return addresses.getOrDefault(member, List.of());
    }

    /** The present members, in order; any thread. */
    public synchronized Set<Long> present() {
        return new TreeSet<>(present);
    }

    /** The addresses of the present members; any thread. */
    public synchronized List<Member> roster() {
        List<Member> members = new ArrayList<>();
        for (long id : present) {
            members.add(new Member(id, addresses.getOrDefault(id, List.of())));
        }
        return List.copyOf(members);
    }

    /** Records a change of membership that led to {@code confState} and carried the addresses {@code told}. */
    public synchronized void changed(ConfState confState, List<Member> told, Standing standing) {
        Set<Long> now = ids(confState);
        for (Member member : told) {
            if (now.contains(member.id())) {
                learn(member);
            }
        }
        if (!told.isEmpty()) {
            save();
        }
        lookForVoters(confState);
        host.use(config.group(), now);
        Set<Long> gone = new TreeSet<>(present);
        gone.removeAll(now);
        present = now;
        if (!gone.isEmpty()) {
            long delayNanos = config.tick().toNanos() * config.electionTimeoutTicks();
            nodeLoop.schedule(() -> forget(gone, standing), delayNanos);
        }
    }

    private void learn(Member member) {
        addresses.put(member.id(), member.addresses());
        host.book().putAll(List.of(member));
        host.listensAt(member.id(), member.addresses());
    }

    /* The removed members have had time to learn of their removal. A member that was added again stays. */
    private synchronized void forget(Set<Long> gone, Standing standing) {
        Set<Long> now = ids(standing.confState());
        for (long id : gone) {
            if (!isClosed && !now.contains(id)) {
                addresses.remove(id);
                host.leave(config.group(), id);
                save();
            }
        }
    }

    /** All members of {@code confState}. */
    public static Set<Long> ids(ConfState confState) {
        Set<Long> ids = new TreeSet<>(confState.voters());
        ids.addAll(confState.learners());
        ids.addAll(confState.votersOutgoing());
        ids.addAll(confState.learnersNext());
        return ids;
    }
}
