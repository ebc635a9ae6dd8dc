// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.mvcc.backend.Backend;
import io.jangada.mvcc.backend.CorruptBackendException;
import io.jangada.mvcc.rocksdb.RoomListener;
import io.jangada.network.HostPort;
import io.jangada.network.tcp.TcpInquiry.Reply;
import io.jangada.raftnode.RaftHostBuilder;
import io.jangada.server.StartException;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.RebuildSteps;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A member's locked data directory, and its network to the peers. For the starting thread, unless a method names another. */
public interface MemberHome extends AutoCloseable {
    /** The cluster and the member that own the data. Its origin may change while the member runs. Any thread. */
    DataDirectory.Identity identity();

    /** Finishes a forced cluster or a step of a rebuild, if one is due. Call it once, before anything is opened. */
    RebuildSteps resume() throws StartException, IOException;

    /** Holds the log and the snapshots. */
    Disk disk();

    /** Opens the database of the state. It reports damage to {@code corrupt}, and a full disk to {@code room}. */
    Backend openState(Consumer<CorruptBackendException> corrupt, RoomListener room);

    /** Gives {@code host} its disk and its network. The peer port asks {@code member} for its answers. */
    RaftHostBuilder equip(RaftHostBuilder host, Supplier<Optional<LocalMember>> member)
            throws IOException;

    /** Tells the network the peer URLs in the state at the applied {@code index}, by member ID. Any thread; does not block. */
    default void followMembers(Map<Long, List<String>> peerUrls, long index) {}

    /** Whether the member now connects to {@code address} with TLS. Any thread; does not block. */
    default boolean dialsWithTls(HostPort address) {
        return false;
    }

    /** Tells the network that those URLs are current. Any thread; does not block. */
    default void caughtUp() {}

    /** Asks who runs at the peer port {@code address}. Any thread; does not block. */
    CompletableFuture<Reply> ask(HostPort address);

    /** Unlocks the directory. Stopping thread. */
    @Override
    void close() throws IOException;

    /** Waits up to {@code max} until the closed database writes no more files. Stopping thread. */
    void awaitReleased(Duration max);
}
