// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.LeaseCheckpointRequest;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.etcd.LeaseRevokeRequest;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.trace.internal.LogListener;
import io.jangada.server.internal.duties.LazyMember;
import io.jangada.server.internal.sizes.EncodedMessage;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which leases the unapplied entries of this member's log may change, for {@link Renewals}. It may name too many leases,
 * but never too few.
 *
 * <p>Thread-safe by its lock: the node loop adds entries, and the server loop queries and removes them.
 */
final class LeaseEntries implements LogListener {
    /** With more leases in unapplied entries, all these entries count as unknown. */
    static final int LEASES_MAX = 32_768;

    /* For each lease, the index of the last such entry. */
    private final Map<Long, Long> grants = new LinkedHashMap<>();
    private final Map<Long, Long> revocations = new LinkedHashMap<>();
    private final Map<Long, Long> checkpoints = new LinkedHashMap<>();
    private final List<Map<Long, Long>> all = List.of(grants, revocations, checkpoints);
    private long unknownIndex = Long.MAX_VALUE;
    private long proposalCount;
    private @Nullable Awaited awaited;

    /** A leader's own entry. Its index is the maximum until the log has it. */
    private record Awaited(Bytes command, long term, long index, Runnable committed) {}

    /** The entries up to this index may change any lease. */
    synchronized long unknownIndex() {
        return unknownIndex;
    }

    /** Whether an entry after the index {@code applied} may grant {@code lease}. */
    synchronized boolean mayGrant(long lease, long applied) {
        return Math.max(unknownIndex, grants.getOrDefault(lease, 0L)) > applied;
    }

    /** Whether an entry after the index {@code applied} may revoke {@code lease}. */
    synchronized boolean mayRevoke(long lease, long applied) {
        return Math.max(unknownIndex, revocations.getOrDefault(lease, 0L)) > applied;
    }

    /** The leases whose checkpoints the known entries after the index {@code applied} may change. */
    synchronized List<Long> checkpointedAfter(long applied) {
        return checkpoints.entrySet().stream().filter(lease -> lease.getValue() > applied)
                .map(Map.Entry::getKey).toList();
    }

    /** Forgets the entries up to {@code index}. The server loop must have taken their effects. */
    synchronized void appliedTo(long index) {
        all.forEach(leases -> leases.values().removeIf(last -> last <= index));
    }

    /**
     * Returns {@code request} as a unique command, which the caller proposes. The node loop runs {@code committed} if the command commits in
     * the term of its header, and before the next call of this method.
     */
    synchronized Bytes awaitCommit(InternalRaftRequest.Builder request, Runnable committed) {
        Bytes command = Bytes.wrap(request.setID(++proposalCount).build().toByteArray());
        awaited = new Awaited(command, request.getHeader().getTerm(), Long.MAX_VALUE, committed);
        return command;
    }

    @Override
    public synchronized void missedTo(long index) {
        unknownIndex = index;
    }

    /* An earlier entry for the same lease may remain, so the lease stays. */
    @Override
    public synchronized void truncatedTo(long index) {
        unknownIndex = Math.min(unknownIndex, index);
        all.forEach(leases -> leases.replaceAll((_, last) -> Math.min(last, index)));
    }

    @Override
    public void appended(long term, long index, Bytes command) {
        if (!LazyMember.changesOnlyKeys(command)) {
            add(term, index, command);
        }
    }

    private synchronized void add(long term, long index, Bytes command) {
        if (awaited != null && awaited.term == term && awaited.command.equals(command)) {
            awaited = new Awaited(awaited.command, term, index, awaited.committed);
        }
        try {
            read(index, CodedInputStream.newInstance(command.toByteArray()));
        } catch (IOException _) {
            missedTo(index);
        }
        if (grants.size() + revocations.size() + checkpoints.size() > LEASES_MAX) {
            all.forEach(Map::clear);
            missedTo(index);
        }
    }

    /* Parses only the fields about leases: the others may be large, and the node loop waits. */
    private void read(long index, CodedInputStream in) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case InternalRaftRequest.LEASE_GRANT_FIELD_NUMBER ->
                    grants.put(EncodedMessage
                            .parse(LeaseGrantRequest.getDefaultInstance(), in.readBytes()).getID(),
                            index);
                case InternalRaftRequest.LEASE_REVOKE_FIELD_NUMBER ->
                    revocations.put(EncodedMessage
                            .parse(LeaseRevokeRequest.getDefaultInstance(), in.readBytes()).getID(),
                            index);
                case InternalRaftRequest.LEASE_CHECKPOINT_FIELD_NUMBER ->
                    LeaseCheckpointRequest.parseFrom(in.readBytes()).getCheckpointsList()
                            .forEach(one -> checkpoints.put(one.getID(), index));
                case InternalRaftRequest.STANDBY_FIELD_NUMBER -> {
                    missedTo(index);
                    return;
                }
                default -> in.skipField(tag);
            }
        }
    }

    /* A leader never replaces its entries. In a later term, another entry may have the index. */
    @Override
    public synchronized void committedTo(long term, long index) {
        Awaited own = awaited;
        if (own != null && own.term == term && own.index <= index) {
            awaited = null;
            own.committed.run();
        }
    }
}
