// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.network.HostPort;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupLimits;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.server.StartException;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.InitialClusterState;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.Quarantine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Translates a member's flags into the settings of its Raft group. */
final class GroupSettings {
    /** The maximum length of an entry beyond its request: it also has the user. */
    private static final int HEADER_BYTES_MAX = 64 << 10;

    private GroupSettings() {}

    /**
     * Returns the settings. A member that rebuilds its state always joins, whatever its flags say.
     *
     * @param peerUrls the URLs of the members, by their IDs
     * @param initialPeerUrls the same, as the data directory began
     * @throws StartException if one of the URLs is malformed
     */
    static GroupConfig.Builder of(ServerConfig config, Map<Long, List<String>> peerUrls,
            Map<Long, List<String>> initialPeerUrls, Quarantine.Step rebuild)
            throws StartException {
        List<Member> members = members(peerUrls);
        // MemberAdd accepts a member's address with another scheme. The library allows that only in an existing group.
        boolean hasGainedTwins = shareAddress(members) && !peerUrls.equals(initialPeerUrls);
        GroupStart start = rebuild == Quarantine.Step.NONE && !hasGainedTwins
                && config.initialClusterState() == InitialClusterState.NEW
                        ? GroupStart.NEW
                        : GroupStart.JOIN;
        return GroupConfig.builder(DataDirectory.GROUP, start, members)
                .tick(Duration.ofMillis(config.heartbeatIntervalMillis()))
                .electionTimeoutTicks(config.electionTicks())
                .snapshotCount(config.snapshotCount())
                .catchUpEntries(config.snapshotCatchUpEntries())
                .limits(GroupLimits.DEFAULT.withProposalBytesMax(
                        Math.clamp((long) config.maxRequestBytes() + HEADER_BYTES_MAX,
                                GroupLimits.DEFAULT.proposalBytesMax(), Integer.MAX_VALUE)))
                .proposalTimeout(config.requestTimeout()).preVote(config.preVote());
    }

    private static boolean shareAddress(List<Member> members) {
        List<HostPort> all = members.stream().flatMap(one -> one.addresses().stream().distinct())
                .toList();
        return Set.copyOf(all).size() < all.size();
    }

    static List<Member> members(Map<Long, List<String>> peerUrls) throws StartException {
        List<Member> members = new ArrayList<>();
        for (var member : peerUrls.entrySet()) {
            List<HostPort> addresses = new ArrayList<>();
            for (String url : member.getValue()) {
                try {
                    addresses.add(ServerUrl.parse("identity", url).address());
                } catch (ConfigException malformed) {
                    throw new StartException(String.valueOf(malformed.getMessage()), malformed);
                }
            }
            members.add(new Member(member.getKey(), addresses));
        }
        return members;
    }
}
