// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.LeaseGrantRequest;
import io.jangada.api.internal.LeaseChanges;
import io.jangada.api.internal.Replay;
import io.jangada.api.internal.SourceMembers;
import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.StandbyState;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.etcdfiles.SnapshotContent;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Download;
import io.jangada.toolclient.reader.NeedsSnapshot;
import io.jangada.toolclient.reader.Side;
import io.jangada.toolclient.reader.SnapshotSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/** A Jangada cluster as the target: a standby. */
final class JangadaTarget implements Target {
    /** The limits for the events, rows or leases in one entry. A larger revision or row has an entry of its own. */
    static final int BATCH_COUNT_MAX = 2_000;
    private static final int BATCH_BYTES_MAX = 1 << 20;

    private final Move move;
    private final Side side;
    private final int batchBytesMax;

    JangadaTarget(Move move) {
        this.move = move;
        side = move.target();
        batchBytesMax = Math.min(BATCH_BYTES_MAX, side.standby().getRequestBytesMax());
    }

    private StandbyChange.Builder change() {
        return StandbyChange.newBuilder().setSource(move.source().clusterId());
    }

    @Override
    public void begin(Standing standing) {
        if (!standing.follows()) {
            side.change(change().setClose(standing.record().getAttempt()));
        }
        SourceMembers members = SourceMembers.newBuilder()
                .addAllEndpoints(move.source().client().endpoints())
                .addAllRuns(move.source().runs())
                .setCurrentAtMillis(standing.record().getSourceMembers().getCurrentAtMillis())
                .build();
        side.change(change().setSourceMembers(members));
        StandbyState state = side.standby();
        if (!state.getRecord().getFilledTo().isEmpty()) {
            throw new NeedsSnapshot("the previous snapshot copy was interrupted");
        }
        if (state.getRevision() == 1 && move.source().revision() > 1) {
            throw new NeedsSnapshot("the target is empty");
        }
    }

    @Override
    public void fill(String reason) {
        move.progress().say(reason + ": filling the target from a snapshot");
        try (Download download = Download.of(SnapshotSource.preferringSame(move.source()),
                move.tempDir(), move.progress())) {
            move.requireProvenRevision();
            SnapshotContent snapshot = download.content();
            move.sourceUsers().remember(snapshot.users());
            if (!hasUsers()) {
                copyUsers(); // Before the keys, which they protect.
            }
            changeLeases(snapshot.leases(), Set.of());
            new Filling(move, snapshot, batchBytesMax).run();
        }
    }

    @Override
    public int replay(List<Step> steps) {
        long first = steps.getFirst().revision().number();
        Replay.Builder replay = Replay.newBuilder().setFirst(first);
        long bytes = 0;
        long count = 0;
        for (Step step : steps) {
            bytes += step.writes().getSerializedSize();
            count += step.revision().events().size();
            if (replay.getRevisionsCount() > 0
                    && (bytes > batchBytesMax || count > BATCH_COUNT_MAX)) {
                break;
            }
            replay.addRevisions(step.writes());
        }
        try {
            return (int) (side.change(change().setReplay(replay)).getRevision() - first + 1);
        } catch (StatusRuntimeException refused) {
            if (Calls.isTooLarge(refused)) {
                throw new NeedsSnapshot("revision " + first
                        + " is too large for one request, or for the target's memory");
            }
            if (isFull(refused) && move.maybeFreeSpace(this, first - 1)) {
                return 0;
            }
            if (isFull(refused) && replay.getRevisionsCount() > 1) {
                return replay(steps.subList(0, replay.getRevisionsCount() / 2));
            }
            throw refused;
        }
    }

    /** Whether the standby has refused a change for lack of space. */
    static boolean isFull(StatusRuntimeException refused) {
        return Objects.equals(refused.getStatus().getDescription(),
                EtcdError.NO_SPACE.status().getDescription());
    }

    @Override
    public boolean canCompact(long revision) {
        return true;
    }

    @Override
    public void compact(long revision) {
        side.change(change().setCompact(revision));
    }

    @Override
    public void changeLeases(Map<Long, Long> granted, Set<Long> ended) {
        for (List<LeaseGrantRequest> part : Iterables.partition(Leases.grants(granted),
                BATCH_COUNT_MAX)) {
            side.change(change().setLeases(LeaseChanges.newBuilder().addAllGranted(part)));
        }
        for (List<Long> part : Iterables.partition(Sets.difference(ended, granted.keySet()),
                BATCH_COUNT_MAX)) {
            side.change(change().setLeases(LeaseChanges.newBuilder().addAllEnded(part)));
        }
    }

    @Override
    public boolean hasUsers() {
        StandbyState state = side.standby();
        return state.getRecord().getHasCopiedUsers()
                && state.getUsers().equals(move.sourceUsers().stamp());
    }

    @Override
    public void copyUsers() {
        side.change(change().setUsers(move.sourceUsers().all()));
        side.logIn(); // All tokens have ended.
    }

    @Override
    public int trial(int valueBytes) {
        Replay.Builder trial = Replay.newBuilder();
        byte[] value = new byte[Math.min(valueBytes, batchBytesMax)];
        for (int i = Math.clamp(batchBytesMax / (value.length + 64L), 1,
                BATCH_COUNT_MAX); i > 0; i--) {
            ThreadLocalRandom.current().nextBytes(value);
            trial.addRevisionsBuilder().addOpsBuilder().getRequestPutBuilder()
                    .setKey(ByteString.copyFromUtf8("trial/" + i))
                    .setValue(ByteString.copyFrom(value));
        }
        side.change(change().setTrial(trial));
        return trial.getRevisionsCount();
    }
}
