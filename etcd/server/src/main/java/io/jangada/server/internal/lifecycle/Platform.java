// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.server.StartException;
import io.jangada.server.config.AuditConfig;
import io.jangada.server.config.ConfigException;
import io.jangada.server.internal.logfiles.LineOutput;
import io.jangada.server.internal.ports.ClientPorts;
import io.jangada.server.internal.ports.PeerKeys;
import io.jangada.server.internal.sizes.Sizes;
import java.io.IOException;
import java.time.InstantSource;
import java.util.random.RandomGenerator;

/**
 * Everything outside a member: threads, time, randomness, memory, ports and storage. A server has the real ones, and the simulator has
 * virtual ones. A platform serves one run of one {@link AssembledMember}. Thread-safe, if its workers are threads.
 */
public interface Platform {
    /** Runs the member's tasks. */
    Workers workers();

    /** Tells the date. Timeouts use the workers' clock instead. */
    InstantSource wallClock();

    /** A new generator for IDs and tokens. On a real machine, it is thread-safe and unpredictable. */
    RandomGenerator newRandom();

    /** The memory and the processors that the member plans with. */
    Sizes sizes();

    /** The settings that no flag reaches. */
    Tuning tuning();

    /** Throws if the member's flags do not suit its data directory. Changes nothing. */
    void check() throws ConfigException, StartException, IOException;

    /** Lets connections reach {@code clients}. Throws if one of the member's ports is in use. */
    void listen(ClientPorts clients) throws StartException;

    /** Locks the member's data directory. A first start may ask other members for its identity, with {@code peerKeys}. */
    MemberHome openHome(PeerKeys peerKeys) throws StartException, IOException;

    /** Opens the output of the audit log. */
    LineOutput openAuditLog(AuditConfig audit) throws IOException;

    /** Prepares the process for its first request. */
    void warmUp();
}
