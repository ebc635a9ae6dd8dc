// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.creation;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.network.tcp.TcpNetwork;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.loops.LogLevels;
import io.jangada.raftnode.protocol.internal.Envelope;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;

/** Checks that a group's configuration fits the host that starts it. */
public final class ConfigChecks {
    private static final Logger LOGGER = System.getLogger(ConfigChecks.class.getName());

    private ConfigChecks() {}

    /**
     * Refuses a group that cannot run on the host of {@code memberId}.
     *
     * @param recordBytesMax the largest record of the host's log
     * @throws IllegalArgumentException with the reason
     */
    public static void check(GroupConfig config, long memberId, Network network,
            int recordBytesMax) {
        String member = Long.toHexString(memberId);
        if (config.members().stream().noneMatch(one -> one.id() == memberId)) {
            throw new IllegalArgumentException(
                    "member " + member + " is not among the members of group " + config.group()
                            + ": add it to GroupConfig.members");
        }
        if (config.members().size() > 1 && network instanceof TcpNetwork tcp
                && tcp.boundAddresses().isEmpty()) {
            throw new IllegalArgumentException(
                    "group " + config.group() + " has other members, but member " + member
                            + " does not listen for peer connections: set RaftHostBuilder.listen");
        }
        int bytesMax = config.limits().proposalBytesMax();
        if (bytesMax > recordBytesMax - Envelope.HEADER_BYTES) {
            throw new IllegalArgumentException("proposalBytesMax is " + bytesMax
                    + ", must be at most " + (recordBytesMax - Envelope.HEADER_BYTES)
                    + ": a proposal and its " + Envelope.HEADER_BYTES
                    + "-byte header must fit into one WAL record, and recordBytesMax is "
                    + recordBytesMax);
        }
    }

    /** Warns if the peers look for this member at other ports than {@code bound}. This is no error: the network may map ports. */
    public static void compareAddresses(GroupConfig config, long member, List<HostPort> bound,
            LogLevels levels) {
        List<HostPort> configured = config.members().stream().filter(one -> one.id() == member)
                .flatMap(one -> one.addresses().stream()).toList();
        boolean isReached = configured.stream().anyMatch(address -> bound.stream()
                .anyMatch(own -> own.port() == address.port()));
        if (!configured.isEmpty() && !bound.isEmpty() && !isReached) {
            LOGGER.log(
                    levels.of(Level.WARNING, "the member does not listen on its configured port",
                            config.group()),
                    "member " + Long.toHexString(member)
                            + " listens at " + bound + ", but the other members connect to it at "
                            + configured
                            + ": unless that address is forwarded to this member, correct RaftHostBuilder.listen or the"
                            + " member's address in GroupConfig.members");
        }
    }
}
