// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.spring;

import io.jangada.network.HostPort;
import io.jangada.network.tls.PeerTls;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftHostBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code jangada.*}. An option of the group that is not set has the default of
 * {@link GroupConfig}. Immutable.
 *
 * @param clusterId ID of the cluster, the same on all members.
 * @param memberId ID of this member, one of the keys of jangada.members.
 * @param directory Directory for this member's log and snapshots.
 * @param members Address (host:port) of each member, by its ID.
 * @param listen Address (host:port) to listen on. By default, this member's address.
 * @param group Number of the group.
 * @param start Whether a member without data begins the group or joins it.
 * @param version Version of the application's commands.
 * @param tick Unit of the election timeout and of heartbeats.
 * @param electionTimeoutTicks Ticks without a leader before a member campaigns.
 * @param snapshotCount Entries between two snapshots.
 * @param proposalTimeout Time after which a proposal or a read ends without a result.
 * @param tls Files for mutual TLS between the members.
 */
@ConfigurationProperties("jangada")
public record JangadaProperties(long clusterId, long memberId, @DefaultValue("") String directory,
        @DefaultValue Map<Long, String> members, @Nullable String listen,
        @DefaultValue("1") long group, @DefaultValue("new") GroupStart start,
        @DefaultValue("1") int version, @Nullable Duration tick,
        @Nullable Integer electionTimeoutTicks, @Nullable Long snapshotCount,
        @Nullable Duration proposalTimeout, @Nullable Tls tls) {

    /** Throws an {@link IllegalArgumentException} that names a missing or invalid property. */
    public JangadaProperties {
        Map<Long, String> sorted = new TreeMap<>(members);
        members = Collections.unmodifiableMap(sorted);
        require(clusterId != 0, "set jangada.cluster-id to a number that all members share");
        require(memberId != 0,
                "set jangada.member-id to a non-zero number that is unique to this member");
        require(!directory.isBlank(),
                "set jangada.directory to a directory for this member's data");
        require(sorted.containsKey(memberId), "set jangada.members." + memberId
                + " to this member's host:port; the members are " + sorted.keySet());
        sorted.forEach((id, address) -> requireAddress("members." + id, id, address));
        if (listen != null) {
            requireAddress("listen", memberId, listen);
        }
    }

    /**
     * Files in PEM. Immutable.
     *
     * @param certificate This member's certificate.
     * @param key Key of this member's certificate.
     * @param trustedCa Authorities that sign the members' certificates.
     */
    public record Tls(String certificate, String key, String trustedCa) {
        /** Throws an {@link IllegalArgumentException} if a file is not set. */
        public Tls {
            require(certificate != null && key != null && trustedCa != null, "set all of"
                    + " jangada.tls.certificate, jangada.tls.key and jangada.tls.trusted-ca");
        }
    }

    RaftHostBuilder hostBuilder() {
        List<HostPort> addresses = Member
                .of(memberId, listen == null ? members.getOrDefault(memberId, "") : listen)
                .addresses();
        RaftHostBuilder builder = RaftHost.builder(clusterId, memberId, Path.of(directory))
                .listen(addresses).version(version);
        return tls == null
                ? builder
                : builder.peerTls(PeerTls.mutual(Path.of(tls.certificate()), Path.of(tls.key()),
                        Path.of(tls.trustedCa())));
    }

    GroupConfig.Builder groupBuilder() {
        GroupConfig.Builder builder = GroupConfig.builder(group, start, members.entrySet().stream()
                .map(one -> Member.of(one.getKey(), one.getValue())).toList());
        Optional.ofNullable(tick).ifPresent(builder::tick);
        Optional.ofNullable(electionTimeoutTicks).ifPresent(builder::electionTimeoutTicks);
        Optional.ofNullable(snapshotCount).ifPresent(builder::snapshotCount);
        Optional.ofNullable(proposalTimeout).ifPresent(builder::proposalTimeout);
        return builder;
    }

    private static void requireAddress(String property, long id, String address) {
        try {
            Member.of(id, address);
        } catch (IllegalArgumentException invalid) {
            // Without a cause: Spring Boot reports only the innermost message.
            throw new IllegalArgumentException(
                    "jangada." + property + ": " + invalid.getMessage());
        }
    }

    private static void require(boolean holds, String advice) {
        if (!holds) {
            throw new IllegalArgumentException(advice);
        }
    }
}
