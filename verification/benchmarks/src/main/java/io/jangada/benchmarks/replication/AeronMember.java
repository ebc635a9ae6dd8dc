// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.replication;

import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpLock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A member of Aeron Cluster: a media driver, an archive, a consensus module and a service, with one
 * thread each, as Aeron advises for few processors. The archive forces the data of the log (file
 * sync level 1). The driver's buffers are in shared memory, its default. Thread-safe: immutable.
 */
final class AeronMember implements AutoCloseable {
    /** The ports of a member, in Aeron's order: ingress, consensus, log, catch-up, archive. */
    static final int PORT_COUNT = 5;

    private static final String HOST = "127.0.0.1";
    private static final String UDP = "aeron:udp?interface=" + HOST;
    private static final String ANY_PORT = UDP + "|endpoint=" + HOST + ":0";
    private static final String ARCHIVE_IPC = "aeron:ipc?term-length=64k";
    private static final String CLIENT_IPC = "aeron:ipc?term-length=16m";
    private static final int FILE_SYNC_LEVEL = 1;
    /* On a busy machine, a new leader may need more than the default of 5 s to accept a client. */
    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(30);
    /* The defaults, 1,408 bytes and 128 KiB, suit any network but limit the throughput. */
    private static final int MTU_BYTES = 8 << 10;
    private static final int WINDOW_BYTES_MAX = 2 << 20;

    private final ClusteredMediaDriver driver;
    private final ClusteredServiceContainer container;
    private final Count count;

    private AeronMember(ClusteredMediaDriver driver, ClusteredServiceContainer container,
            Count count) {
        this.driver = driver;
        this.container = container;
        this.count = count;
    }

    /**
     * Starts the member {@code id}, counted from 0.
     *
     * @param ports {@link #PORT_COUNT} for each member
     */
    static AeronMember start(int id, List<Integer> ports, Path home, Supplier<IdleStrategy> parking)
            throws IOException {
        String buffers = CommonContext.generateRandomDirName();
        AeronArchive.Context ownArchive = new AeronArchive.Context().lock(NoOpLock.INSTANCE)
                .aeronDirectoryName(buffers)
                .controlRequestChannel(ARCHIVE_IPC)
                .controlResponseChannel(ARCHIVE_IPC);
        ClusteredMediaDriver driver = ClusteredMediaDriver.launch(
                mediaDriver(buffers).sharedIdleStrategy(parking.get()),
                archive(ports.get((id + 1) * PORT_COUNT - 1), home).idleStrategySupplier(parking),
                consensusModule(id, ports, home).archiveContext(ownArchive.clone())
                        .idleStrategySupplier(parking));
        try {
            Count count = new Count(parking.get());
            return new AeronMember(driver, ClusteredServiceContainer.launch(
                    new ClusteredServiceContainer.Context().aeronDirectoryName(buffers)
                            .archiveContext(ownArchive.clone())
                            .clusterDir(home.resolve("cluster").toFile())
                            .clusteredService(count)
                            .idleStrategySupplier(parking)),
                    count);
        } catch (RuntimeException failed) {
            driver.close();
            throw failed;
        }
    }

    private static MediaDriver.Context mediaDriver(String buffers) throws IOException {
        int windowBytes = windowBytes();
        return new MediaDriver.Context().aeronDirectoryName(buffers)
                .dirDeleteOnShutdown(true)
                .threadingMode(ThreadingMode.SHARED)
                .termBufferSparseFile(false)
                .mtuLength(MTU_BYTES)
                .ipcMtuLength(MTU_BYTES)
                .socketRcvbufLength(windowBytes)
                .initialWindowLength(windowBytes);
    }

    /** Aeron refuses a window that is larger than the buffer that the system gives a socket. */
    private static int windowBytes() throws IOException {
        try (DatagramChannel unbound = DatagramChannel.open()) {
            unbound.setOption(StandardSocketOptions.SO_RCVBUF, WINDOW_BYTES_MAX);
            return Math.min(WINDOW_BYTES_MAX, unbound.getOption(StandardSocketOptions.SO_RCVBUF));
        }
    }

    private static Archive.Context archive(int port, Path home) {
        return new Archive.Context().archiveDir(home.resolve("archive").toFile())
                .threadingMode(ArchiveThreadingMode.SHARED)
                .fileSyncLevel(FILE_SYNC_LEVEL)
                .catalogFileSyncLevel(FILE_SYNC_LEVEL)
                .controlChannel(UDP + "|endpoint=" + HOST + ":" + port)
                .localControlChannel(ARCHIVE_IPC)
                .replicationChannel(ANY_PORT)
                .archiveClientContext(new AeronArchive.Context().controlResponseChannel(ANY_PORT))
                .recordingEventsEnabled(false);
    }

    private static ConsensusModule.Context consensusModule(int id, List<Integer> ports, Path home) {
        return new ConsensusModule.Context().clusterMemberId(id)
                .clusterMembers(members(ports))
                .clusterDir(home.resolve("cluster").toFile())
                .fileSyncLevel(FILE_SYNC_LEVEL)
                .ingressChannel(UDP + "|term-length=64k")
                .isIpcIngressAllowed(true)
                .consensusChannel(UDP + "|term-length=64k")
                .logChannel(UDP + "|term-length=16m")
                .replicationChannel(ANY_PORT);
    }

    private static String members(List<Integer> ports) {
        StringJoiner members = new StringJoiner("|");
        for (int id = 0; id < ports.size() / PORT_COUNT; id++) {
            StringBuilder member = new StringBuilder().append(id);
            for (int port : ports.subList(id * PORT_COUNT, (id + 1) * PORT_COUNT)) {
                member.append(',').append(HOST).append(':').append(port);
            }
            members.add(member);
        }
        return members.toString();
    }

    boolean isLeader() {
        return count.leads;
    }

    /** The number of commands that this member has applied. */
    long applied() {
        return count.commands;
    }

    /** The options of a client that shares memory with this member. */
    AeronCluster.Context connect() {
        return new AeronCluster.Context()
                .aeronDirectoryName(driver.mediaDriver().aeronDirectoryName())
                .messageTimeoutNs(CONNECT_NANOS)
                .ingressChannel(CLIENT_IPC)
                .egressChannel(CLIENT_IPC);
    }

    @Override
    public void close() {
        CloseHelper.closeAll(container, driver);
    }

    /** A state machine that counts commands, and answers each with the count. */
    private static final class Count implements ClusteredService {
        private final UnsafeBuffer answer = new UnsafeBuffer(new byte[Long.BYTES]);
        private final IdleStrategy parking;
        /** Written by the service's thread, read by any thread. */
        private volatile long commands;
        /** Written by the service's thread, read by any thread. */
        private volatile boolean leads;

        Count(IdleStrategy parking) {
            this.parking = parking;
        }

        @Override
        public void onSessionMessage(@Nullable ClientSession session, long timestamp,
                DirectBuffer buffer, int offset, int length, Header header) {
            long counted = commands + 1;
            commands = counted;
            answer.putLong(0, counted);
            while (session != null && isTemporary(session.offer(answer, 0, Long.BYTES))) {
                parking.idle();
            }
            parking.reset();
        }

        private static boolean isTemporary(long offered) {
            return offered == Publication.BACK_PRESSURED || offered == Publication.ADMIN_ACTION;
        }

        @Override
        public void onRoleChange(Cluster.Role role) {
            leads = role == Cluster.Role.LEADER;
        }

        @Override
        public void onStart(Cluster cluster, @Nullable Image snapshot) {}

        @Override
        public void onSessionOpen(ClientSession session, long timestamp) {}

        @Override
        public void onSessionClose(ClientSession session, long timestamp, CloseReason reason) {}

        @Override
        public void onTimerEvent(long correlationId, long timestamp) {}

        @Override
        public void onTakeSnapshot(ExclusivePublication snapshot) {
            throw new UnsupportedOperationException("the benchmark asks for no snapshot");
        }

        @Override
        public void onTerminate(Cluster cluster) {}
    }
}
