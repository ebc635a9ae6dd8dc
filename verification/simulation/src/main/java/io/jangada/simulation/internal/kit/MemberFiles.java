// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.kit;

import io.jangada.mvcc.MvccStore;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.internal.StoppedHost;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.simulation.Scenario;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.WalRecovery;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Where a simulated member keeps its files, and how to read them without a process. */
public final class MemberFiles {
    public static final Path DATA_DIR = Path.of("/simulated");
    public static final Path DIRECTORY = DATA_DIR.resolve("member");
    public static final Path LOG = DIRECTORY.resolve("wal");
    static final long CLUSTER = 7;
    public static final long GROUP = DataDirectory.GROUP;
    /** The version that an upgrade installs: one above the real version. */
    public static final int NEXT_VERSION = Applier.VERSION + 1;
    public static final int RECORD_BYTES_MAX = 1 << 13;

    private MemberFiles() {}

    /** The configuration of the log. */
    public static WalConfig wal(Scenario scenario) {
        return new WalConfig(scenario.options().segmentBytes(), RECORD_BYTES_MAX, 1 << 15);
    }

    /** Reads the log on {@code disk}. Returns nothing if the log is damaged or unreadable. */
    public static Optional<DurableLog> durable(Scenario scenario, long id, MemoryDisk disk) {
        return durable(scenario, id, disk, GROUP);
    }

    /** Reads the log of {@code group} on {@code disk}. Returns nothing if the log is damaged or unreadable. */
    public static Optional<DurableLog> durable(Scenario scenario, long id, MemoryDisk disk,
            long group) {
        return DurableLog.read(disk, LOG, wal(scenario), new WalIdentity(CLUSTER, id), group);
    }

    /** Reads the live records of all groups on {@code disk}. */
    public static List<WalRecovery.Group> readLog(Scenario scenario, long id, MemoryDisk disk)
            throws IOException {
        return Wal.read(disk, LOG, wal(scenario), new WalIdentity(CLUSTER, id));
    }

    /** Opens the log on {@code disk} without a process. */
    public static Wal openLog(Scenario scenario, long id, MemoryDisk disk) throws IOException {
        return Wal.open(disk, LOG, wal(scenario), new WalIdentity(CLUSTER, id)).wal();
    }

    /** Gives access to a stopped member's files, for exports and forced clusters. */
    public static StoppedHost stopped(long id, MemoryDisk disk) {
        return new StoppedHost(disk, new WalIdentity(CLUSTER, id), LOG, DIRECTORY.resolve("snap"));
    }

    /** Creates a state machine for a stopped member's store. It knows every version. */
    public static Applier applier(MvccStore store, List<Member> founders) {
        return new Applier(store, listed(founders), new ApplyObserver() {}, new AuthStore(),
                NEXT_VERSION);
    }

    /** Converts {@code members} to the records that the server stores. */
    public static List<io.jangada.api.membership.Member> listed(List<Member> members) {
        return identity(0, members).members();
    }

    /** The identity of member {@code id}. The simulated network needs no URLs. */
    public static DataDirectory.Identity identity(long id, List<Member> founders) {
        return new DataDirectory.Identity(CLUSTER, id,
                founders.stream().collect(Collectors.toMap(Member::id, _ -> List.of())),
                Map.of());
    }
}
