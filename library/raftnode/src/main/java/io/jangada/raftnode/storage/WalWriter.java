// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import io.jangada.raft.StorageAppend;
import io.jangada.raft.model.HardState;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.loops.ProgressMeter;
import io.jangada.raftnode.trace.Instruments;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.SpaceListener;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.Wal;
import io.jangada.wal.WalException;
import io.jangada.wal.WalFullException;
import io.jangada.wal.disk.DiskFullException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jctools.queues.MpscUnboundedArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * Writes the log of a host. It takes everything that waits, from all groups, writes it, forces the
 * log once (group commit), and notifies each group. Any thread may submit; all else belongs to the
 * WAL loop, which publishes its {@link Status}.
 *
 * <p>If there is no room for another segment, it tells the groups that the disk is full, and they
 * refuse proposals. Half a segment is then left for votes, marks, changes of membership and earlier
 * proposals. When that is used up too, writing stops, but the member continues: it acknowledges
 * nothing, and the log writer tries again every second. After any other failure, the log writes
 * nothing more.
 */
public final class WalWriter {
    private static final Logger LOGGER = System.getLogger(WalWriter.class.getName());
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();
    private static final int CHUNK = 256;
    private static final String UNREADABLE = "log entries of the group cannot be read, so the host keeps all later"
            + " WAL files, even beyond the size limit. Check the disk. If the error persists, check whether the"
            + " other members commit writes while the group is stopped on this host. If they do, discard the group"
            + " here, and start it with"
            + " GroupStart.JOIN and an empty state. If they do not, keep the files, which may be the last copy";

    private sealed interface Job {}

    private sealed interface ClientJob extends Job {
        WalClient client();
    }

    private record AppendJob(WalClient client, StorageAppend append,
            long bytes) implements ClientJob {}

    private record MarkJob(WalClient client, SnapshotMark mark) implements ClientJob {}

    private record ResetJob(WalClient client, HardState hardState) implements ClientJob {}

    private record CommitJob(WalClient client, HardState hardState) implements ClientJob {}

    private record BeginJob(long group, SnapshotMark mark, HardState hardState) implements Job {}

    private record Status(boolean hasGroups, boolean isWritable, boolean isOverLimit,
            long forceCount, OptionalLong forceBegunNanos) {}

    private final Wal wal;
    private final EventLoop loop;
    private final Instruments instruments;
    private final long closedBytesMax;
    private final MpscUnboundedArrayQueue<Job> inbox = new MpscUnboundedArrayQueue<>(CHUNK);
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final ProgressMeter stalls = new ProgressMeter(1);
    private final AtomicLong waitingBytes = new AtomicLong();
    private final ArrayDeque<Job> waiting = new ArrayDeque<>();
    private final List<Job> buffered = new ArrayList<>();
    private boolean forceNeeded;
    /** The number of written bytes that the metrics have already received. */
    private long toldBytes;
    /** The size of the closed segments after the last purge. */
    private long closedBytes;
    /** Whether the log can write nothing. */
    private boolean full;
    private boolean isRoomCheckDue;
    /** Whether there is no room for another segment. */
    private boolean low;
    /** All groups that use this log, with the last hard state of each. */
    private final Map<WalClient, HardState> clients = new LinkedHashMap<>();
    private final Map<Long, WalClient> clientsByGroup = new HashMap<>();
    private @Nullable Exception failure;
    private long forceCount;
    private OptionalLong forceBegunNanos = OptionalLong.empty();
    private boolean isOverLimit;
    private boolean hasGroups;
    /** Written by the WAL loop, read by any thread. */
    private volatile Status status;
    /** The groups whose unreadable entries keep the log above its limit. Written by the WAL loop, read by any thread. */
    private final Set<Long> unreadable = ConcurrentHashMap.newKeySet();

    /**
     * Takes {@code wal} over.
     *
     * @param closedBytesMax the size of the closed segments above which groups must give up old entries
     */
    public WalWriter(Wal wal, EventLoop loop, Instruments instruments, long closedBytesMax) {
        this.closedBytesMax = closedBytesMax;
        this.wal = wal;
        wal.limit(closedBytesMax, new Requests());
        this.loop = loop;
        this.instruments = instruments;
        hasGroups = wal.groups().stream().anyMatch(group -> !group.hardState().isEmpty());
        publish();
    }

    /** The duration of the current force so far; 0 if there is none. Any thread. */
    public long forcingNanos() {
        OptionalLong begun = status.forceBegunNanos();
        return begun.isEmpty() ? 0 : Math.max(0, instruments.begin() - begun.getAsLong());
    }

    /** What the log durably has of {@code group}. Any thread. */
    public StoredGroup stored(long group) {
        return wal.group(group);
    }

    /** What the log durably has of each group, in ascending order. Any thread. */
    public List<StoredGroup> stored() {
        return wal.groups();
    }

    /** The limit of the closed segments. Any thread. */
    public long closedBytesMax() {
        return closedBytesMax;
    }

    /** Whether the closed segments are larger than their limit. Any thread. */
    public boolean isOverLimit() {
        return status.isOverLimit();
    }

    /** The explanation for the operator, if unreadable entries of {@code group} keep the log above its limit. Any thread. */
    public Optional<String> unreadable(long group) {
        return unreadable.contains(group) ? Optional.of(UNREADABLE) : Optional.empty();
    }

    /** The payload of the entries that wait for the disk, in all groups. Any thread. */
    public long waitingBytes() {
        return waitingBytes.get();
    }

    /** Counts the rounds of writing. */
    public ProgressMeter stalls() {
        return stalls;
    }

    /** The number of forces. */
    public long forces() {
        return status.forceCount();
    }

    /**
     * Registers {@code client}. From now on, it learns about the disk and the log, even if it
     * writes nothing.
     */
    public void serve(WalClient client) {
        loop.execute(() -> {
            clients.putIfAbsent(client, HardState.EMPTY);
            clientsByGroup.put(client.group(), client);
            if (failure != null) {
                client.failed(failure);
            } else if (low) {
                client.diskFull(true);
            }
        });
    }

    /** Queues {@code append}. Appends of one thread are written in order. */
    public void submit(WalClient client, StorageAppend append) {
        long bytes = 0;
        for (int i = 0; i < append.entries().size(); i++) {
            bytes += append.entries().get(i).data().size();
        }
        waitingBytes.addAndGet(bytes);
        submit(new AppendJob(client, append, bytes));
    }

    /**
     * Queues a hard state in which only the commit index has changed. It is written with the next
     * append: a member that loses it learns the commit index again from a majority.
     */
    public void submitCommit(WalClient client, HardState hardState) {
        if (!hardState.isEmpty()) {
            inbox.offer(new CommitJob(client, hardState));
        }
    }

    /** Makes the queued commit indexes durable without waiting for the next append. Later tasks of the WAL loop run after that. */
    public void forceCommits() {
        loop.execute(() -> {
            forceNeeded = true;
            drain();
        });
    }

    /**
     * Whether {@code append} must be durable before it is done, because it has an entry, a
     * snapshot, a new term or a vote. Otherwise it only has responses, which wait for the earlier
     * appends.
     *
     * @param before the last hard state before this append
     */
    public static boolean needsForce(StorageAppend append, HardState before) {
        HardState next = append.hardState();
        boolean isNewTerm = !next.isEmpty()
                && (before.term() != next.term() || before.vote() != next.vote());
        return isNewTerm || !append.entries().isEmpty() || !append.snapshot().isEmpty();
    }

    /** Queues a snapshot mark. The log may then delete the entries up to the mark. */
    public void mark(WalClient client, SnapshotMark mark) {
        submit(new MarkJob(client, mark));
    }

    /** Queues the removal of the group's whole log. Only {@code hardState} stays. */
    public void reset(WalClient client, HardState hardState) {
        submit(new ResetJob(client, hardState));
    }

    /** Whether the log had a group when it was opened, or {@link #writeNow} has written one since. Any thread. */
    public boolean hasGroups() {
        return status.hasGroups();
    }

    /**
     * Queues the first mark and hard state of a new group. All later writes of the group follow them. Any thread.
     *
     * @return false if the log has failed or lacks room; nothing is queued then
     */
    public boolean maybeBegin(long group, SnapshotMark mark, HardState hardState) {
        if (!status.isWritable()) {
            return false;
        }
        submit(new BeginJob(group, mark, hardState));
        return true;
    }

    /**
     * Writes a mark, a hard state and entries at once, while a group starts. WAL loop.
     *
     * @param resets whether this replaces everything that the log has of the group
     * @throws WalException if the log or the disk fails
     */
    public void writeNow(long group, boolean resets, SnapshotMark mark, StorageAppend append)
            throws WalException {
        if (resets) {
            wal.reset(group);
        }
        wal.mark(group, mark);
        wal.append(group, append.hardState(), append.entries());
        wal.force();
        hasGroups = true;
        publish();
    }

    /**
     * Makes all records of a stopped group durable, forgets its client, and deletes the segments that no group needs. WAL loop.
     *
     * @throws IOException if the log or the disk fails, or if earlier appends wait for room on
     *     the disk
     */
    public void release(long group) throws IOException {
        forceNeeded = true;
        drain();
        if (full) {
            throw new DiskFullException(
                    "the WAL cannot be written, because the disk is full: free or add disk space");
        }
        clients.remove(clientsByGroup.remove(group));
        purge();
    }

    /** Closes the log, without forcing it. WAL loop. */
    public void close() throws IOException {
        failure = new IOException("the WAL is closed, because the host has shut down");
        publish();
        wal.close();
    }

    private void submit(Job job) {
        inbox.offer(job);
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            stalls.queued();
            loop.execute(this::drainSubmitted);
        }
    }

    private void drainSubmitted() {
        drain();
        stalls.finished();
    }

    private void drain() {
        scheduled.set(false);
        inbox.drain(waiting::add, inbox.size()); // Without a limit, JCTools takes only 4,096.
        if (!full) {
            write();
        }
    }

    private void write() {
        if (failure != null) {
            fail(failure);
            return;
        }
        try {
            while (!waiting.isEmpty()) {
                buffer(waiting.getFirst());
                buffered.add(waiting.removeFirst());
            }
            if (forceNeeded) {
                force();
                forceNeeded = false;
            }
            full = false;
            tell();
            checkRoom();
        } catch (WalFullException noRoom) {
            if (!full) {
                LOGGER.log(Level.WARNING,
                        "disk full, nothing is written until there is room: " + noRoom.getMessage()
                                + " hint=\"free or add disk space, and the member resumes automatically\"");
            }
            full = true;
            setLow(true);
            loop.schedule(this::write, RETRY_NANOS);
        } catch (IOException failed) {
            failure = failed;
            publish();
            fail(failed);
        }
    }

    private void force() throws WalException {
        long begunNanos = instruments.begin();
        forceBegunNanos = OptionalLong.of(begunNanos);
        publish();
        try {
            wal.force();
            forceCount++;
        } finally {
            forceBegunNanos = OptionalLong.empty();
            publish();
        }
        long written = wal.writtenBytes();
        instruments.walForced(begunNanos, written - toldBytes);
        toldBytes = written;
    }

    private void buffer(Job job) throws WalException {
        register(job);
        switch (job) {
            case BeginJob(long group, SnapshotMark mark, HardState hardState) -> {
                wal.mark(group, mark);
                wal.append(group, hardState, List.of());
                forceNeeded = true;
            }
            case AppendJob(WalClient client, StorageAppend append, long _) -> {
                if (!append.snapshot().isEmpty()) {
                    wal.mark(client.group(), new SnapshotMark(append.snapshot().id(),
                            append.snapshot().confState()));
                }
                wal.append(client.group(), append.hardState(), append.entries());
                client.buffered(append);
                loop.dealtWith(append.entries().size());
                forceNeeded |= needsForce(append, remember(client, append.hardState()));
            }
            case MarkJob(WalClient client, SnapshotMark mark) -> {
                wal.mark(client.group(), mark);
                forceNeeded = true;
            }
            case ResetJob(WalClient client, HardState hardState) -> {
                wal.reset(client.group());
                wal.append(client.group(), hardState, List.of());
                forceNeeded = true;
            }
            case CommitJob(WalClient client, HardState hardState) -> {
                wal.append(client.group(), hardState, List.of());
                HardState _ = remember(client, hardState);
            }
        }
    }

    private void register(Job job) {
        if (job instanceof ClientJob owned) {
            clients.putIfAbsent(owned.client(), HardState.EMPTY);
        }
    }

    /** Stores the last hard state of {@code client}; returns the one before. */
    private HardState remember(WalClient client, HardState next) {
        HardState before = clients.getOrDefault(client, HardState.EMPTY);
        if (!next.isEmpty()) {
            clients.put(client, next);
        }
        return before;
    }

    private void tell() throws WalException {
        // A reused map would keep a table for all groups, and each call would clear all of it.
        Map<WalClient, List<StorageAppend>> written = LinkedHashMap.newLinkedHashMap(1);
        boolean hasMark = false;
        for (Job job : buffered) {
            switch (job) {
                case AppendJob(WalClient client, StorageAppend append, long bytes) -> {
                    waitingBytes.addAndGet(-bytes);
                    written.computeIfAbsent(client, _ -> new ArrayList<>(1)).add(append);
                }
                case MarkJob _ -> hasMark = true;
                case ResetJob _ -> hasMark = true;
                case BeginJob _ -> {
                }
                case CommitJob _ -> {
                }
            }
        }
        buffered.clear();
        if (hasMark || wal.closedBytes() != closedBytes) {
            purge();
        }
        written.forEach(WalClient::written);
    }

    /** Deletes the segments that no group needs, and passes the log's requests to the groups. */
    private void purge() throws WalException {
        wal.purge();
        closedBytes = wal.closedBytes();
        isOverLimit = closedBytes > closedBytesMax;
        publish();
        unreadable.removeIf(group -> !isOverLimit || !wal.oldestHolders().containsKey(group));
    }

    private final class Requests implements SpaceListener {
        @Override
        public void release(long group, long index) {
            Optional.ofNullable(clientsByGroup.get(group))
                    .ifPresent(client -> client.holdsLog(index));
        }

        @Override
        public void unreadable(long group, boolean isOverdue) {
            Optional.ofNullable(clientsByGroup.get(group)).ifPresent(WalClient::unreadable);
            if (isOverdue && wal.oldestHolders().containsKey(group) && unreadable.add(group)) {
                LOGGER.log(Level.ERROR, UNREADABLE + " group=" + group);
            }
        }
    }

    private void checkRoom() {
        boolean isLow = wal.isLow();
        if (isLow && !low) {
            LOGGER.log(Level.WARNING,
                    "disk nearly full, this member refuses proposals until there is room"
                            + " hint=\"free or add disk space\"");
        }
        setLow(isLow);
        if (isLow && !isRoomCheckDue) { // The leaders may send nothing more that this member would write.
            isRoomCheckDue = true;
            loop.schedule(this::checkRoomAgain, RETRY_NANOS);
        }
    }

    private void checkRoomAgain() {
        isRoomCheckDue = false;
        if (failure == null && !full) { // With a full disk, write() tries again.
            checkRoom();
        }
    }

    private void setLow(boolean now) {
        if (low != now) {
            low = now;
            publish();
            clients.keySet().forEach(client -> client.diskFull(now));
        }
    }

    private void publish() {
        status = new Status(hasGroups, !low && failure == null, isOverLimit, forceCount,
                forceBegunNanos);
    }

    private void fail(Exception cause) {
        waiting.forEach(this::register);
        waiting.clear();
        buffered.clear();
        clients.keySet().forEach(client -> client.failed(cause));
    }
}
