// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.etcdfiles;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.membership.Member;
import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.Membership;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerUrl;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Converts the entries that are in etcd's log, but not yet in its database.
 *
 * <p>The databases of an etcd cluster stop at different indexes. So one member imports an entry's effect, a second imports the entry, and a
 * third gets the entry from the leader. They end equal only if the entry has exactly etcd's effect, and if each member converts it in the
 * same way. Each entry of etcd becomes one entry with the same term; if it has no effect, that entry is empty. For one thread; give it the
 * entries in their order.
 */
public final class EtcdEntries {
    private final EtcdRequests requests;
    private final EtcdMembership membership;

    /**
     * A converter for the entries after those of a database.
     *
     * @param config has the flags with which etcd ran
     * @param known the members at the index of etcd's database
     */
    public EtcdEntries(ServerConfig config, KnownMembers known) {
        long ttlMillis = 3L * config.electionTicks() / 2 * config.heartbeatIntervalMillis();
        this.requests = new EtcdRequests(Math.ceilDiv(ttlMillis, 1_000));
        this.membership = new EtcdMembership(known, _ -> config.maxLearners(),
                _ -> Optional.empty());
    }

    /**
     * The cluster after the entries that found it, for a database that etcd has not yet written. These entries are the changes of the
     * members in term 1; the first leader has a later term (etcd raft: Bootstrap).
     *
     * @param entries the whole log
     */
    public static StoredCluster founded(List<Entry> entries) throws EntryRefusedException {
        EntryId last = new EntryId(0, 0);
        EtcdMembership founders = new EtcdMembership(
                new KnownMembers(new StoredCluster(List.of(), Set.of(), last)),
                _ -> Integer.MAX_VALUE, _ -> Optional.empty());
        for (Entry entry : entries) {
            if (entry.term() == 1 && entry.type() == EntryType.CONF_CHANGE) {
                var _ = founders.apply(data(entry));
                last = entry.id();
            }
        }
        return new StoredCluster(founders.members(), Set.of(), last);
    }

    /** The members after the entries that were converted so far. */
    public List<Member> members() {
        return membership.members();
    }

    /** The entry for our log at {@code index} that has the same effect as {@code etcds}. */
    public Entry convert(Entry etcds, long index) throws EntryRefusedException {
        EntryId id = new EntryId(etcds.term(), index);
        Optional<Entry> converted = switch (etcds.type()) {
            case NORMAL -> request(id, data(etcds));
            case CONF_CHANGE -> change(id, data(etcds));
            case CONF_CHANGE_V2 ->
                throw new EntryRefusedException("a joint membership change (ConfChangeV2),"
                        + " which the import does not support");
        };
        return converted
                .orElseGet(() -> new Entry(id.term(), index, EntryType.NORMAL, Bytes.EMPTY));
    }

    /** Throws if the request in {@code etcds} may delete more keys than {@code deletions} allows. */
    public void check(Entry etcds, Deletions deletions) throws EntryRefusedException {
        Optional<InternalRaftRequest> request = etcds.type() == EntryType.NORMAL
                ? requests.convert(data(etcds))
                : Optional.empty();
        if (request.isPresent()) {
            deletions.check(request.get());
        }
    }

    static ByteString data(Entry entry) {
        return ByteString.copyFrom(entry.data().asByteBuffer());
    }

    private Optional<Entry> request(EntryId id, ByteString data) throws EntryRefusedException {
        return requests.convert(data)
                .map(request -> new Command(id, Bytes.wrap(request.toByteArray())).entry());
    }

    private Optional<Entry> change(EntryId id, ByteString data) throws EntryRefusedException {
        Optional<EtcdMembership.Change> change = membership.apply(data);
        if (change.isEmpty()) {
            return Optional.empty();
        }
        Member member = change.get().member();
        return Optional.of(Membership.entry(id, change.get().type(),
                new io.jangada.raftnode.Member(member.getID(), addresses(member)),
                Bytes.wrap(member.toByteArray())));
    }

    private static List<HostPort> addresses(Member member) throws EntryRefusedException {
        List<HostPort> addresses = new ArrayList<>();
        for (String url : member.getRaftAttributes().getPeerUrlsList()) {
            try {
                addresses.add(ServerUrl.parse("peer URL", url).address());
            } catch (ConfigException malformed) {
                throw new EntryRefusedException("a member with the invalid peer URL " + url,
                        malformed);
            }
        }
        return addresses;
    }
}
