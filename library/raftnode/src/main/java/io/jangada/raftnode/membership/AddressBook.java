// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.membership;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One {@link AddressFile} for the whole host. It has the latest address of each member, and tells whether this member is the only voter of
 * any group. A group whose members never change therefore needs no file, and its start forces none.
 *
 * <p>Thread-safe: one lock, not held while the file is written.
 */
public final class AddressBook {
    private final AddressFile file;
    private final Map<Long, Member> members = new TreeMap<>();
    private boolean isOnlyVoter;
    private long changeCount;
    private long savedCount;
    private long lastAddressChange;

    /** Reads {@code file}. */
    AddressBook(AddressFile file) {
        this.file = file;
        file.read().forEach(one -> members.put(one.id(), one));
        isOnlyVoter = file.isOfOnlyVoter();
    }

    /** The member {@code id} with its addresses, if the book has any. */
    public synchronized Optional<Member> find(long id) {
        return Optional.ofNullable(members.get(id));
    }

    /** Records the addresses of {@code told}. Returns whether any of them is not durable yet. */
    public synchronized boolean putAll(List<Member> told) {
        for (Member member : told) {
            if (!member.addresses().isEmpty() && !member.equals(members.put(member.id(), member))) {
                lastAddressChange = ++changeCount;
            }
        }
        return lastAddressChange > savedCount;
    }

    /** Drops a member; the file follows with the next change. */
    synchronized void remove(long id) {
        members.remove(id);
    }

    /** Returns whether this is a change. */
    synchronized boolean onlyVoter(boolean now) {
        if (now == isOnlyVoter) {
            return false;
        }
        isOnlyVoter = now;
        changeCount++;
        return true;
    }

    /** Writes the file if it lacks a change. May block. After a failure, the next call tries again. */
    public void save() {
        long count;
        synchronized (this) {
            count = changeCount;
            if (count == savedCount) {
                return;
            }
        }
        if (file.write(this::content)) {
            synchronized (this) {
                savedCount = Math.max(savedCount, count);
            }
        }
    }

    private synchronized Bytes content() {
        return MemberAddresses.encode(members.values(),
                isOnlyVoter ? AddressFile.ONLY_VOTER : Bytes.EMPTY);
    }
}
