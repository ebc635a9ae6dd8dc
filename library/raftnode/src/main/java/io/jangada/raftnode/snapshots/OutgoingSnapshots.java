// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.network.Network;
import io.jangada.network.SnapshotSource;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.SnapshotProgress.Step;
import io.jangada.raftnode.group.GroupLoop;
import io.jangada.raftnode.loops.LogLevels;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a group's newest snapshot to members that lag, and reports the results to the core. A set of files keeps the state machine's old
 * files on the disk, so it goes as soon as no member waits for it. So does a large copy of a durable state. Belongs to the node
 * loop.
 */
final class OutgoingSnapshots {
    private static final Logger LOGGER = System.getLogger(Snapshots.class.getName());
    private static final long PAUSE_MAX_NANOS = Duration.ofSeconds(5).toNanos();

    /** The last offer to a member; {@code number} counts the group's offers. */
    private record Offer(long index, long number) {}

    private final long group;
    private final Supplier<Snapshots.Owner> owner;
    private final GroupLoop loop;
    private final Network network;
    private final Executor background;
    private final LogLevels levels;
    private final Meters meters;
    private final SplittableRandom pauses;
    private final Map<Long, Offer> offers = new HashMap<>();
    /** The members that were offered the newest snapshot, and do not have it yet. */
    private final Set<Long> waiting = new HashSet<>();
    private long offerCount;
    private @Nullable SendableSnapshot newest;
    /** Runs when no member waits for the newest snapshot any more; null if that snapshot stays. */
    private @Nullable Runnable whenDelivered;
    private boolean isStreamWanted;

    OutgoingSnapshots(long group, GroupLoop loop, Supplier<Snapshots.Owner> owner, Network network,
            Executor background, LogLevels levels, Meters meters) {
        this.group = group;
        this.owner = owner;
        this.loop = loop;
        this.network = network;
        this.background = background;
        this.levels = levels;
        this.meters = meters;
        pauses = new SplittableRandom(group);
    }

    @Nullable
    SendableSnapshot newest() {
        return newest;
    }

    /** Whether the next snapshot must be a stream, because a member has refused files. */
    boolean isStreamWanted() {
        return isStreamWanted;
    }

    /** Offers {@code next} from now on; null if the next request must make a new snapshot. */
    void replace(@Nullable SendableSnapshot next) {
        if (newest instanceof OutgoingFiles files) {
            files.release();
        }
        newest = next;
        whenDelivered = next instanceof OutgoingFiles ? () -> {} : null;
        waiting.clear();
        if (next instanceof OutgoingFiles files) {
            forgetWhenUnused(files);
        } else if (next != null) {
            isStreamWanted = false;
        }
    }

    /** Forgets the newest snapshot once all members that were offered it have it, and then runs {@code delete}. */
    void dropWhenDelivered(Runnable delete) {
        whenDelivered = delete;
    }

    /* A receiver keeps its part for the same time. */
    private void forgetWhenUnused(OutgoingFiles files) {
        long countBefore = offerCount;
        loop.schedule(() -> {
            if (files.equals(newest) && (offerCount != countBefore || files.isBeingSent())) {
                forgetWhenUnused(files);
            } else {
                forget(files);
            }
        }, PartialSnapshot.KEEP.toNanos());
    }

    private void forget(SendableSnapshot snapshot) {
        if (snapshot.equals(newest)) {
            replace(null);
        }
    }

    /** Forgets a snapshot before {@code indexMin}, and the offers to former members. */
    void retain(long indexMin, Set<Long> members) {
        if (newest != null && newest.at().index() < indexMin) {
            replace(null);
        }
        offers.keySet().retainAll(members);
    }

    /** Sends the snapshot of {@code message}, and reports to the core whether it has arrived. */
    void send(Message.InstallSnapshot message) {
        long peer = message.to();
        Offer offer = new Offer(message.snapshot().index(), ++offerCount);
        Offer before = offers.put(peer, offer);
        // The member's disk may be full.
        boolean isAgain = before != null && before.index() == offer.index();
        long pauseNanos = isAgain ? pauses.nextLong(PAUSE_MAX_NANOS) : 0;
        SendableSnapshot snapshot = newest;
        if (snapshot == null || !isDescribedBy(snapshot, message)) {
            owner.get().reportSnapshot(peer, false);
            return;
        }
        boolean isTemporary = whenDelivered != null;
        if (isTemporary) {
            waiting.add(peer);
        }
        Level level = isAgain
                ? Level.DEBUG
                : levels.of(Level.INFO, "sending snapshot", group);
        background.execute(() -> transfer(level, snapshot, message, delivered -> {
            if (delivered && isTemporary) {
                loop.execute(() -> delivered(peer, snapshot));
            }
            report(peer, delivered, offer, pauseNanos);
        }));
    }

    private static boolean isDescribedBy(SendableSnapshot snapshot,
            Message.InstallSnapshot message) {
        boolean offersFiles = MemberAddresses.attachment(message.snapshot().data())
                .equals(Manifest.OFFERED);
        return snapshot.at().last().equals(message.snapshot().id())
                && offersFiles == (snapshot instanceof OutgoingFiles);
    }

    /** Runs in the background. */
    private void transfer(Level level, SendableSnapshot snapshot, Message.InstallSnapshot message,
            Consumer<Boolean> delivered) {
        try {
            Source source = new Source(snapshot, message.to());
            LOGGER.log(level, "sending snapshot group={0,number,#} to={1} index={2} bytes={3}",
                    group, Long.toHexString(message.to()), snapshot.at().index(), snapshot.bytes());
            network.sendSnapshot(group, message, source, delivered);
        } catch (IOException e) {
            LOGGER.log(levels.of(Level.WARNING, "snapshot not sent", group), "snapshot not sent",
                    e);
            loop.execute(() -> forget(snapshot));
            delivered.accept(false);
        }
    }

    private void delivered(long peer, SendableSnapshot snapshot) {
        if (snapshot.equals(newest) && waiting.remove(peer) && waiting.isEmpty()) {
            Objects.requireNonNull(whenDelivered).run();
            replace(null);
        }
    }

    /*
     * A member that refuses a snapshot twice may have no room for it, or may be receiving another
     * one. This waits before it tells the core, which otherwise would offer the snapshot at each
     * heartbeat. Any thread.
     */
    private void report(long peer, boolean delivered, Offer offer, long pauseNanos) {
        if (delivered || pauseNanos == 0) {
            owner.get().reportSnapshot(peer, delivered);
        } else {
            loop.schedule(() -> {
                if (offer.equals(offers.get(peer))) {
                    owner.get().reportSnapshot(peer, false);
                }
            }, pauseNanos);
        }
    }

    /** Counts the bytes of a transfer. If a read fails, the snapshot is not offered again. */
    private final class Source implements SnapshotSource {
        private final SendableSnapshot snapshot;
        private final SnapshotSource content;
        private final Meters.Meter meter;

        Source(SendableSnapshot snapshot, long peer) throws IOException {
            this.snapshot = snapshot;
            content = snapshot.open();
            meter = meters.begin(Step.SENDING, snapshot.at().index(), peer, content.totalBytes());
        }

        @Override
        public long totalBytes() {
            return content.totalBytes();
        }

        @Override
        public long contentId() {
            return content.contentId();
        }

        @Override
        public void read(long position, ByteBuffer target) throws IOException {
            int before = target.position();
            try {
                content.read(position, target);
            } catch (IOException e) {
                loop.execute(() -> {
                    isStreamWanted |= e instanceof StreamWantedException;
                    forget(snapshot);
                });
                throw e;
            }
            meter.doneTo(position + target.position() - before);
        }

        @Override
        public void close() {
            meter.close();
            content.close();
        }
    }
}
