// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchProgressRequest;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.mvcc.Event;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The revisions of a cluster, without a gap: a watch of all keys. Or only the {@linkplain #deletions deletions} in a range.
 *
 * <p>The watch never falls behind; events that must wait go to a file. For each 1,000 revisions that etcd sends to a late watch, it reads
 * all later ones and holds up its writes (etcd: syncWatchers). Thread-safe: one lock; gRPC's threads add, and one thread reads.
 */
public final class Changes
        implements
            ClientResponseObserver<WatchRequest, WatchResponse>,
            AutoCloseable {
    /** No watch should begin further behind an etcd than this many revisions. */
    public static final long LAG_MAX = 20_000;
    static final int MEMORY_BYTES_MAX = 2 << 20;
    static final long SPOOL_BYTES_MAX = 4L << 30;
    /** The releases of etcd before 3.4.34 and 3.5.16. */
    private static final Pattern HIDES_DELETIONS = Pattern
            .compile("3\\.(4\\.([12]?\\d|3[0-3])|5\\.(\\d|1[0-5]))(\\D.*)?");
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(50);
    /** Parsed events take several times their length. etcd would split a long response on request, but too slowly. */
    public static final int MESSAGE_BYTES_MAX = Math.clamp(Runtime.getRuntime().maxMemory() / 8, 0,
            Integer.MAX_VALUE);

    private final String side;
    private final InstantSource clock;
    private final Deque<Revision> inMemory = new ArrayDeque<>();
    /** The revisions after those in memory. */
    private final Spool spool;
    private final Fragments fragments = new Fragments();
    /** Null if nobody asks. */
    private @Nullable Continuity continuity;
    private @Nullable ClientCallStreamObserver<WatchRequest> call;
    private @Nullable RuntimeException failure;
    /** Completes after the last callback, which still needs the connection. */
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    /** Whether the watch leaves out revisions on purpose. */
    private boolean isFiltered;
    private boolean isCreated;
    private boolean hasOversizedResponse;
    private boolean hasFullSpool;
    /** While older watches hold the memory, all events go to the file. */
    private boolean isQueued;
    private long memoryBytes;
    /* This object has the revisions after the first of these, up to the second. */
    private long dropped;
    private long received;

    /** All events of one revision, in their order, and the time at which they arrived. */
    public record Revision(long number, List<Event> events, long bytes, long arrivalMillis) {}

    Changes(String side, long after, Path tempDir, long spoolBytesMax, InstantSource clock) {
        this.clock = clock;
        this.side = side;
        dropped = after;
        received = after;
        try {
            spool = new Spool(tempDir, spoolBytesMax);
        } catch (IOException failed) {
            throw CommandFailure.error(
                    "cannot write to --temp-dir " + tempDir + ": " + FileErrors.message(failed));
        }
    }

    /** Refuses a watch of the revisions after {@code revision} that could miss events, or would hold the cluster up. */
    public static void requireReachable(Side side, long revision, String follower) {
        // Before etcd 3.4.34 and 3.5.16, a watch from the compact revision lacks that revision's deletions.
        if (side.compactRevision() > revision) {
            throw compacted(side.name(), revision + 1);
        }
        long lag = side.revision() - revision;
        if (lag > LAG_MAX && !side.isJangada()) {
            throw new NeedsSnapshot("the " + follower + " is " + lag + " revisions behind");
        }
    }

    /** Whether a watch that lags behind {@code side} lacks the deletions of a revision at which the cluster has compacted. */
    public static boolean mayHideDeletions(Side side) {
        return !side.isJangada() && HIDES_DELETIONS.matcher(side.status().getVersion()).matches();
    }

    /** Watches the revisions that follow {@code revision}. */
    public static Changes watch(Side side, long revision, Path tempDir) {
        Changes changes = new Changes(side.name(), revision, tempDir, SPOOL_BYTES_MAX,
                InstantSource.system());
        changes.start(side.channel(), allKeysAfter(revision));
        return changes;
    }

    /** Watches the revisions that follow the tail of {@code continuity}, and passes them to it too. */
    public static Changes watch(Side side, Continuity continuity, Path tempDir) {
        long revision = continuity.tail().revision();
        Changes changes = new Changes(side.name(), revision, tempDir, SPOOL_BYTES_MAX,
                InstantSource.system());
        changes.reportTo(continuity);
        changes.start(side.channel(), allKeysAfter(revision));
        return changes;
    }

    /** Call this before {@link #start}. */
    synchronized void reportTo(Continuity checker) {
        continuity = checker;
    }

    static WatchCreateRequest.Builder allKeysAfter(long revision) {
        return WatchCreateRequest.newBuilder().setKey(Side.ZERO).setRangeEnd(Side.ZERO)
                .setStartRevision(revision + 1);
    }

    /** Watches only the deletions in {@code range} that follow {@code revision}. */
    public static Changes deletions(Side side, Range range, long revision, Path tempDir) {
        return filtered(side, range, revision, tempDir, WatchCreateRequest.FilterType.NOPUT);
    }

    /** Watches only the puts in {@code range} that follow {@code revision}. */
    public static Changes puts(Side side, Range range, long revision, Path tempDir) {
        return filtered(side, range, revision, tempDir, WatchCreateRequest.FilterType.NODELETE);
    }

    private static Changes filtered(Side side, Range range, long revision, Path tempDir,
            WatchCreateRequest.FilterType omitted) {
        Changes changes = new Changes(side.name(), revision, tempDir, SPOOL_BYTES_MAX,
                InstantSource.system());
        changes.isFiltered = true;
        changes.start(side.channel(),
                WatchCreateRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end())
                        .addFilters(omitted)
                        .setStartRevision(revision + 1));
        return changes;
    }

    /** Whether a watch gets a progress notification by {@code end}. etcd's gRPC proxy drops the requests (etcd: watchProxyStream.recvLoop). */
    public static boolean answersProgress(Side side, Range range, Path tempDir, Deadline end) {
        try (Changes probe = new Changes(side.name(), 0, tempDir, SPOOL_BYTES_MAX,
                InstantSource.system())) {
            probe.isFiltered = true;
            probe.start(side.channel(),
                    WatchCreateRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end())
                            .addFilters(WatchCreateRequest.FilterType.NOPUT)
                            .addFilters(WatchCreateRequest.FilterType.NODELETE));
            while (!probe.awaitAfter(0, Calls.deadline(PROBE_INTERVAL)) && !end.isExpired()) {
                probe.requestProgress();
            }
            return probe.received() > 0;
        }
    }

    void start(Channel channel, WatchCreateRequest.Builder request) {
        WatchGrpc.newStub(channel).withMaxInboundMessageSize(MESSAGE_BYTES_MAX).watch(this);
        send(WatchRequest.newBuilder().setCreateRequest(request));
    }

    /** Lets {@link #received} pass the revisions without deletions. A member may ignore the request while the watch is behind. */
    public synchronized void requestProgress() {
        if (isCreated) {
            send(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance()));
        }
    }

    /* The call may fail even before its first request. It is cancelled then, and gRPC would throw. */
    private synchronized void send(WatchRequest.Builder request) {
        if (call != null && failure == null) {
            call.onNext(request.build());
        }
    }

    /** Whether {@code event} is a put, and not a deletion. */
    public static boolean isPut(Event event) {
        return switch (event.getType()) {
            case PUT -> true;
            case DELETE -> false;
            case UNRECOGNIZED -> throw CommandFailure
                    .error("cannot continue: the source sent a watch event that is neither a put nor a delete, but"
                            + " has the unknown type "
                            + event.getTypeValue());
        };
    }

    /** The last revision that has arrived. */
    public synchronized long received() {
        return received;
    }

    /** Whether the revision after {@code revision} is here, or will come. */
    public synchronized boolean continues(long revision) {
        return dropped <= revision && (failure == null || revision < received);
    }

    /**
     * Drops the revisions up to {@code revision}, and returns at most {@code countMax} of the next ones; none if none has come by {@code end}.
     *
     * @throws NeedsSnapshot if the next revision is compacted, or too large
     */
    public synchronized List<Revision> after(long revision, int countMax, Deadline end) {
        awaitAfter(revision, end);
        isQueued = false;
        try {
            dropTo(revision);
            while (memoryBytes < MEMORY_BYTES_MAX && !spool.isEmpty()) {
                keep(spool.remove());
                dropTo(revision);
            }
            return inMemory.stream().limit(countMax).toList();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Returns whether a later revision has arrived by {@code end}. If none can come, this throws the watch's failure. */
    synchronized boolean awaitAfter(long revision, Deadline end) {
        try {
            while (received <= revision && failure == null && !end.isExpired()) {
                TimeUnit.NANOSECONDS.timedWait(this, end.timeRemaining(TimeUnit.NANOSECONDS));
            }
        } catch (InterruptedException _) {
            throw Calls.interrupted();
        }
        if (received <= revision && failure != null) {
            throw failure;
        }
        return received > revision;
    }

    /** Keeps no events in memory until the first read. */
    synchronized void queue() {
        isQueued = true;
    }

    synchronized long spoolBytes() {
        return spool.bytes();
    }

    synchronized boolean hasFullSpool() {
        return hasFullSpool;
    }

    synchronized boolean hasOversizedResponse() {
        return hasOversizedResponse;
    }

    private void dropTo(long revision) {
        dropped = revision;
        while (!inMemory.isEmpty() && inMemory.getFirst().number() <= revision) {
            memoryBytes -= inMemory.remove().bytes();
        }
    }

    private void keep(Spool.Arrival arrival) {
        arrival.response().getEventsList().stream()
                .collect(Collectors.groupingBy(event -> event.getKv().getModRevision(),
                        LinkedHashMap::new, Collectors.toList()))
                .forEach((number, events) -> {
                    inMemory.add(new Revision(number, events,
                            events.stream().mapToLong(Event::getSerializedSize).sum(),
                            arrival.millis()));
                    memoryBytes += inMemory.getLast().bytes();
                });
    }

    @Override
    public synchronized void beforeStart(ClientCallStreamObserver<WatchRequest> started) {
        call = started;
    }

    @Override
    public synchronized void onNext(WatchResponse response) {
        accept(fragments.wholeRevisions(response));
        if (fragments.heldBytes() > MESSAGE_BYTES_MAX) {
            end(tooLarge());
        }
    }

    private void accept(WatchResponse response) {
        long[] numbers = response.getEventsList().stream()
                .mapToLong(event -> event.getKv().getModRevision()).distinct().toArray();
        if (response.getCompactRevision() != 0) {
            end(compacted(side, received + 1));
        } else if (response.getCanceled()) {
            end(Calls.failure(Status.ABORTED,
                    "the " + side + " cancelled the watch: " + response.getCancelReason()));
        } else if (response.getCreated() && numbers.length == 0) {
            isCreated = true;
        } else if (!isFiltered && !Arrays.equals(numbers,
                LongStream.rangeClosed(received + 1, received + numbers.length).toArray())) {
            end(new NeedsSnapshot(
                    "the watch of the " + side + " has a gap after revision " + received));
        } else if (failure == null) {
            long withoutEvents = isFiltered ? response.getHeader().getRevision() : received;
            add(new Spool.Arrival(response, clock.millis()),
                    LongStream.of(numbers).max().orElse(withoutEvents));
        }
    }

    private void add(Spool.Arrival arrival, long reached) {
        try {
            if (!isQueued && spool.isEmpty() && memoryBytes < MEMORY_BYTES_MAX) {
                keep(arrival);
            } else {
                spool.add(arrival);
            }
            if (continuity != null && reached > received) {
                continuity.arrived(arrival.response(), arrival.millis());
            }
            received = reached;
            notifyAll();
        } catch (IOException failed) {
            hasFullSpool = true;
            end(Calls.notYet(
                    "cannot buffer more watch events in --temp-dir: "
                            + FileErrors.message(failed)));
        }
    }

    private static NeedsSnapshot compacted(String side, long revision) {
        return new NeedsSnapshot("the " + side + " has compacted revision " + revision);
    }

    @Override
    public synchronized void onError(Throwable thrown) {
        ended.complete(true);
        StatusRuntimeException failed = Status.fromThrowable(thrown)
                .asRuntimeException(Status.trailersFromThrowable(thrown));
        hasOversizedResponse = Calls.isTooLarge(failed);
        end(hasOversizedResponse ? tooLarge() : failed);
    }

    NeedsSnapshot tooLarge() {
        return new NeedsSnapshot("the events after revision " + received()
                + " exceed an eighth of this command's heap. To read them in one watch response, this command"
                + " needs a larger Java heap");
    }

    @Override
    public void onCompleted() {
        ended.complete(true);
        end(Calls.notYet("the " + side + " closed the watch stream"));
    }

    private synchronized void end(RuntimeException why) {
        failure = failure == null ? why : failure;
        if (call != null) {
            call.cancel("no longer needed", null);
        }
        notifyAll();
    }

    /** Ends the watch. The revisions that have arrived stay readable. */
    void cancel() {
        end(Calls.notYet("this command has closed its watch"));
    }

    @Override
    public void close() {
        cancel();
        ended.completeOnTimeout(false, 1, TimeUnit.SECONDS).join();
        try {
            spool.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
