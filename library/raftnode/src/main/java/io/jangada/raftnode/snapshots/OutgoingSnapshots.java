// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.network.Network;
import io.jangada.network.SnapshotSource;
import io.jangada.raft.model.Message;
import io.jangada.raft.quorum.IdSet;
import io.jangada.raftnode.SnapshotProgress.Step;
import io.jangada.raftnode.protocol.internal.AppliedMembership;
import io.jangada.raftnode.protocol.internal.MemberAddresses;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.Inbox;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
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

    private final Group group;
    private final Inbox inbox;
    private final Network network;
    private final Executor background;
    private final Meters meters;
    private final SplittableRandom pauses;
    private final Map<Long, Offer> offers = new HashMap<>();
    /** The members that were offered the newest snapshot, and do not have it yet. */
    private IdSet waiting = IdSet.EMPTY;
    private long offerCount;
    private @Nullable SendableSnapshot newest;
    /** Runs when no member waits for the newest snapshot any more; null if that snapshot stays. */
    private @Nullable Runnable whenDelivered;
    private boolean isStreamWanted;
    private boolean hasReadFailed;

    OutgoingSnapshots(Group group, Inbox inbox, Network network, Executor background,
            Meters meters) {
        this.group = group;
        this.inbox = inbox;
        this.network = network;
        this.background = background;
        this.meters = meters;
        pauses = new SplittableRandom(group.id());
    }

    @Nullable
    SendableSnapshot newest() {
        return newest;
    }

    /** Whether the next snapshot must be a stream, because a member has refused files. */
    boolean isStreamWanted() {
        return isStreamWanted;
    }

    /** Whether a transfer has failed to read a snapshot since {@link #forgetFailedRead}. */
    boolean hasReadFailed() {
        return hasReadFailed;
    }

    void forgetFailedRead() {
        hasReadFailed = false;
    }

    /** Offers {@code next} from now on; null if the next request must make a new snapshot. */
    void replace(@Nullable SendableSnapshot next) {
        if (newest instanceof OutgoingFiles files) {
            files.release();
        }
        newest = next;
        whenDelivered = next instanceof OutgoingFiles ? () -> {} : null;
        waiting = IdSet.EMPTY;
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
        long offersBefore = offerCount;
        inbox.schedule(() -> {
            if (files.equals(newest) && (offerCount != offersBefore || files.isBeingSent())) {
                forgetWhenUnused(files);
            } else {
                forget(files);
            }
        }, PartialSnapshot.KEEP.toNanos());
    }

    private void notRead(SendableSnapshot snapshot, IOException failure) {
        hasReadFailed = true;
        isStreamWanted |= failure instanceof StreamWantedException;
        forget(snapshot);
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
        if (snapshot == null || !isDescribedBy(snapshot, message)
                || !AppliedMembership.ids(snapshot.at().confState()).contains(peer)) {
            report(peer, false);
            return;
        }
        if (whenDelivered != null) {
            waiting = waiting.with(peer);
        }
        Level level = isAgain
                ? Level.DEBUG
                : group.level(Level.INFO, "sending snapshot");
        background.execute(() -> transfer(level, snapshot, message,
                delivered -> inbox.post(() -> sent(peer, snapshot, offer, pauseNanos, delivered))));
    }

    private static boolean isDescribedBy(SendableSnapshot snapshot,
            Message.InstallSnapshot message) {
        return snapshot.at().last().equals(message.snapshot().id())
                && MemberAddresses.attachment(message.snapshot().data())
                        .equals(Manifest.offerOf(snapshot));
    }

    /** Runs in the background. */
    private void transfer(Level level, SendableSnapshot snapshot, Message.InstallSnapshot message,
            Consumer<Boolean> delivered) {
        try {
            Source source = new Source(snapshot, message.to());
            LOGGER.log(level, "sending snapshot group={0,number,#} to={1} index={2} bytes={3}",
                    group.id(), Long.toHexString(message.to()), snapshot.at().index(),
                    snapshot.bytes());
            network.sendSnapshot(group.id(), message, source, delivered);
        } catch (IOException e) {
            LOGGER.log(group.level(Level.WARNING, "snapshot not sent"),
                    "snapshot not sent, because it could not"
                            + " be read; the leader will retry group=" + group.id() + " to="
                            + Long.toHexString(message.to()),
                    e);
            inbox.post(() -> notRead(snapshot, e));
            delivered.accept(false);
        }
    }

    private void delivered(long peer, SendableSnapshot snapshot) {
        if (!snapshot.equals(newest) || !waiting.contains(peer)) {
            return;
        }
        waiting = waiting.without(peer);
        if (waiting.isEmpty()) {
            Objects.requireNonNull(whenDelivered).run();
            replace(null);
        }
    }

    /*
     * A member that refuses a snapshot twice may have no room for it, or may be receiving another
     * one. This waits before it tells the core, which otherwise would offer the snapshot at each
     * heartbeat.
     */
    private void sent(long peer, SendableSnapshot snapshot, Offer offer, long pauseNanos,
            boolean isDelivered) {
        if (isDelivered) {
            delivered(peer, snapshot);
        }
        if (isDelivered || pauseNanos == 0) {
            report(peer, isDelivered);
            return;
        }
        inbox.schedule(() -> {
            if (offer.equals(offers.get(peer))) {
                report(peer, false);
            }
        }, pauseNanos);
    }

    private void report(long peer, boolean delivered) {
        group.node().reportSnapshot(peer, delivered);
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
                inbox.post(() -> notRead(snapshot, e));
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
