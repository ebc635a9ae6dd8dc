// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Changes;
import io.jangada.toolclient.reader.Side;
import io.jangada.toolclient.reader.Tail;
import io.jangada.toolclient.reader.UserReader;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** Proves that one cluster continues the history of the other, and remembers how far both are equal. */
final class Histories {
    private static final int PAGE_KEYS_MAX = 5_000;
    private static final long PAGE_BYTES = 4 << 20;

    private final Side source;
    private final Side target;
    private final Path tempDir;

    /* The histories were equal up to this revision. While these runs last, a short comparison confirms that. */
    private long equalRevision;
    private Set<Long> sourceRuns = Set.of();
    private Set<Long> targetRuns = Set.of();

    private long trustedRevision;
    private boolean isThorough;

    Histories(Side source, Side target, Path tempDir) {
        this.tempDir = tempDir;
        this.source = source;
        this.target = target;
    }

    /** The operator vouches for a target at exactly {@code revision}. That counts only where nothing can be compared. */
    void trust(long revision) {
        trustedRevision = revision;
    }

    /** Compares all data even if the source has run since the standby's last proof. That finds damage, and a wrong {@link #trust}. */
    void beThorough() {
        isThorough = true;
    }

    void areEqualUpTo(long revision) {
        sourceRuns = source.runs();
        targetRuns = target.runs();
        equalRevision = revision;
    }

    long equalRevision() {
        return equalRevision;
    }

    /**
     * Empty if {@code ahead} has the whole history of {@code behind}; otherwise why nothing can show that.
     *
     * @throws Diverged if it does not have it
     */
    Optional<String> doubt(Side ahead, Side behind) {
        StandbyRecord record = behind.isJangada()
                ? behind.standby().getRecord()
                : StandbyRecord.getDefaultInstance();
        boolean isFilling = !record.getFilledTo().isEmpty();
        long revision = behind.revision();
        long aheadRevision = ahead.revision();
        if (revision > aheadRevision) {
            throw new Diverged("the " + behind.name() + " is unexpectedly ahead: it is at revision "
                    + revision + ", but the "
                    + ahead.name() + " has reached only revision " + aheadRevision);
        }
        if (record.getHasCopiedUsers()
                && behind.standby().getUsers().getRevision() > UserReader.revision(ahead)) {
            throw new Diverged("the " + behind.name() + " has user or role changes that the "
                    + ahead.name() + " does not have");
        }
        boolean canCompare = !isFilling && ahead.compactRevision() <= revision;
        boolean wasCompared = (revision <= equalRevision || isFilling)
                && source.hasRunSince(sourceRuns) && target.hasRunSince(targetRuns);
        boolean isKnown = revision == 1 || (wasCompared && source.isConnectedSince(sourceRuns)
                && target.isConnectedSince(targetRuns));
        if (!isKnown && (wasCompared || (!(isThorough && canCompare)
                && ahead.hasRunSince(record.getSourceMembers().getRunsList())))) {
            isKnown = !canCompare || hasLastEvents(ahead, behind, revision);
        }
        if (!isKnown && canCompare) {
            compare(revision);
            // Equal keys say nothing about the keys that were deleted again, such as locks.
            var _ = hasLastEvents(ahead, behind, revision);
        } else if (!isKnown && revision != trustedRevision) {
            return Optional.of(isFilling
                    ? "copying a snapshot to the " + behind.name() + " was interrupted"
                    : "the " + ahead.name() + " has compacted revision " + revision
                            + ", and the " + behind.name() + " is still at that revision");
        }
        areEqualUpTo(revision);
        return Optional.empty();
    }

    /* The short comparison. Returns false if it cannot tell. */
    private boolean hasLastEvents(Side ahead, Side behind, long revision) {
        Tail.Match match = Tail.read(behind, revision, tempDir).compareWith(ahead);
        if (match == Tail.Match.DIFFERENT) {
            throw new Diverged(
                    "the source and the target have different events up to revision " + revision);
        }
        return match == Tail.Match.EQUAL;
    }

    /**
     * Compares the hashes at {@code revision} or, if the compactions differ, all keys. Returns the result in words.
     *
     * @throws Diverged if they differ
     */
    String compare(long revision) {
        if (Hashes.begin(source, target, revision).map(Hashes::areEqual).orElse(false)) {
            return Hashes.equalAt(revision);
        }
        RangeRequest.Builder next = RangeRequest.newBuilder().setKey(Side.ZERO)
                .setRangeEnd(Side.ZERO).setRevision(revision).setLimit(1);
        for (boolean hasMore = true; hasMore;) {
            try {
                hasMore = comparePage(next);
            } catch (StatusRuntimeException failed) {
                if (!Calls.isTooLarge(failed) || next.getLimit() == 1) {
                    throw failed;
                }
                next.setLimit(1);
            }
        }
        return "the keys are equal at revision " + revision;
    }

    /* Moves the request to the next page, and returns whether there is one. */
    private boolean comparePage(RangeRequest.Builder next) {
        RangeResponse wanted = page(source, next);
        RangeResponse present = page(target, next);
        if (!wanted.getKvsList().equals(present.getKvsList())
                || wanted.getMore() != present.getMore()) {
            throw new Diverged(
                    "the source and the target have different keys or values at revision "
                            + next.getRevision());
        }
        if (wanted.getMore()) {
            next.setKey(wanted.getKvsList().getLast().getKey().concat(Side.ZERO))
                    .setLimit(Math.clamp(
                            next.getLimit() * PAGE_BYTES / wanted.getSerializedSize(), 1,
                            Math.min(4 * next.getLimit(), PAGE_KEYS_MAX)));
        }
        return wanted.getMore();
    }

    private static RangeResponse page(Side side, RangeRequest.Builder request) {
        return KVGrpc.newBlockingStub(side.channel())
                .withMaxInboundMessageSize(Changes.MESSAGE_BYTES_MAX).range(request.build());
    }
}
