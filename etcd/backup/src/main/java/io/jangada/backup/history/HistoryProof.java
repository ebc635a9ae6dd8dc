// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.history;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.auth.User;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.Users;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.chain.Lineage;
import io.jangada.backup.chain.ReadableEnds;
import io.jangada.backup.chain.Segment;
import io.jangada.backup.identity.Doubt;
import io.jangada.backup.identity.Identities;
import io.jangada.server.internal.text.FileErrors;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Download;
import io.jangada.toolclient.reader.KeyPages;
import io.jangada.toolclient.reader.Side;
import io.jangada.toolclient.reader.Tail;
import io.jangada.toolclient.reader.UserReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/**
 * Decides whether a chain is the past of a running cluster. For the thread that owns the {@link Side}.
 *
 * <p>If a member has run since the chain's end, the short comparison of the {@link Tail} is enough. Otherwise nobody may append to the chain.
 * An undo may still read it, if the cluster has the chain's {@linkplain Identities identity}, and the keys and users of its end. That full
 * comparison reads as much as a restore. A recorded HashKV would not do: each compaction changes it.
 *
 * <p>The full comparison also runs if the Raft term or index has fallen, or if the short one cannot decide. That happens if the last
 * event is a compacted deletion, if a snapshot is ahead of the segments, or if release 0.6.0 or earlier wrote the last revision. The full
 * comparison needs a snapshot, so a chain without one ends there.
 *
 * <p>Leases are not compared, because they change without a revision. The first round on each connection records them all. Users are not
 * compared if the cluster's auth revision is higher.
 */
public final class HistoryProof {
    private final Side cluster;
    private final ChainFiles files;
    private final Path tempDir;

    /** A proof holds only for the connection that {@code cluster} has at that time. */
    public HistoryProof(Side cluster, ChainFiles files, Path tempDir) {
        this.cluster = cluster;
        this.files = files;
        this.tempDir = tempDir;
    }

    /** Empty if the cluster's next revisions belong to {@code chain}, or if its end is compacted without a sign of a rollback. */
    public Optional<Doubt> doubtToAppend(Chain chain) throws IOException {
        BackupHeader last = chain.last().orElseThrow().header();
        Optional<Doubt> doubt = cluster.hasRunSince(last.getRunsList())
                ? Identities.doubt(last, cluster)
                : Optional.of(Doubt.NO_RUN);
        if (doubt.isPresent()) {
            return doubt;
        }
        Tail.Match match = compareTail(last);
        if (match == Tail.Match.DIFFERENT) {
            return Optional.of(Doubt.OTHER_KEYS);
        }
        // A snapshot can be ahead of the segments, and so of their tail.
        if (match == Tail.Match.EQUAL
                && Witness.endRevision(chain).orElse(0L) <= last.getRevision()) {
            return Optional.empty();
        }
        return cluster.compactRevision() > last.getRevision() ? fallenLog(last) : compare(chain);
    }

    /**
     * Empty if {@code chain} is the cluster's past. The endpoints may differ from the backup's, and the user need not be root.
     *
     * @param all the chains in DEST
     */
    public Optional<Doubt> doubtAsPast(Chain chain, List<Chain> all) throws IOException {
        Optional<BackupHeader> last = chain.last().map(Segment.Link::header);
        try {
            return last.isEmpty()
                    ? Optional.of(Doubt.NO_SNAPSHOT)
                    : doubtAsPast(chain, last.get(), Lineage.of(all, ReadableEnds.of(all)));
        } catch (StatusRuntimeException failed) {
            if (failed.getStatus().getCode() != Status.Code.PERMISSION_DENIED) {
                throw failed;
            }
            return Optional.of(Doubt.NO_PERMISSION);
        }
    }

    private Optional<Doubt> doubtAsPast(Chain chain, BackupHeader last, Lineage lineage)
            throws IOException {
        Optional<Doubt> doubt = Identities.doubt(last, cluster)
                .filter(found -> found != Doubt.OTHER_ENDPOINTS);
        if (doubt.isPresent()) {
            return doubt;
        }
        // The full comparison cannot replace this one: it misses the keys that were deleted again, such as locks.
        Tail.Match match = compareTail(last);
        if (match != Tail.Match.UNKNOWN) {
            return match == Tail.Match.EQUAL ? Optional.empty() : Optional.of(Doubt.OTHER_KEYS);
        }
        // The backup has compared the cluster with this chain when it began a later one. A compaction may now hide what it saw.
        List<BackupHeader> later = lineage.ends().values().stream()
                .filter(end -> end.getChain() > chain.number()
                        && cluster.hasRunSince(end.getRunsList()))
                .toList();
        if (cluster.hasRunSince(last.getRunsList())) {
            return later.stream().anyMatch(end -> end.getDivergedChain() >= chain.number())
                    ? Optional.of(Doubt.DIVERGED)
                    : fallenLog(last);
        }
        return cluster.compactRevision() > last.getRevision()
                && later.stream().anyMatch(end -> lineage.before(end).containsKey(chain.number()))
                        ? Optional.empty()
                        : compare(chain);
    }

    /* This evidence outlasts a compaction. */
    private Optional<Doubt> fallenLog(BackupHeader last) {
        return Identities.hasFallenSince(last, cluster)
                ? Optional.of(Doubt.OTHER_LOG)
                : Optional.empty();
    }

    /** Empty if the cluster has the last events of {@code chain}, or else its last state. Leaves the identity to the caller. */
    public Optional<Doubt> doubtOfEnd(Chain chain) throws IOException {
        return switch (Tail.of(chain.last().orElseThrow().header()).compareWith(cluster)) {
            case EQUAL -> Optional.empty();
            case DIFFERENT -> Optional.of(Doubt.OTHER_KEYS);
            case UNKNOWN -> compare(chain);
        };
    }

    /** The short comparison with {@code last}, which reads nothing from DEST. Its result is unknown if only a full one can decide. */
    public Tail.Match compareTail(BackupHeader last) {
        Tail.Match match = Tail.of(last).compareWith(cluster);
        return match == Tail.Match.EQUAL && (!cluster.hasRunSince(last.getRunsList())
                || Identities.hasFallenSince(last, cluster))
                        ? Tail.Match.UNKNOWN
                        : match;
    }

    private Optional<Doubt> compare(Chain chain) throws IOException {
        cluster.userNames(); // Fails without the role root.
        Optional<Long> end = Witness.endRevision(chain);
        if (end.isEmpty()) {
            return Optional.of(Doubt.NO_SNAPSHOT);
        }
        if (cluster.revision() < end.get()) {
            return Optional.of(Doubt.BEHIND);
        }
        Optional<Witness> witness = witness(end.get());
        return witness.isPresent()
                ? witness.get().doubt(chain.number())
                : Optional.of(cluster.compactRevision() > end.get()
                        ? Doubt.COMPACTED
                        : Doubt.NOT_COMPARED);
    }

    /**
     * Reads the cluster's half of a comparison. Empty if the cluster lacks {@code revision}, or cannot send it.
     *
     * @throws StatusRuntimeException only if the member is unavailable. A read that always fails must not stop the backup
     */
    private Optional<Witness> witness(long revision) {
        try {
            UserReader users = new UserReader(cluster,
                    () -> Download.of(cluster, tempDir, files.progress()));
            return liveKeys(revision)
                    .map(keys -> new Witness(files, tempDir, revision, keys, users.all(),
                            cluster.isEtcd34()
                                    ? HistoryProof::withoutPasswords
                                    : UnaryOperator.identity()));
        } catch (StatusRuntimeException failed) {
            cluster.revision(); // Fails if the connection is lost. The next one may succeed.
            return unread(Calls.text(failed));
        } catch (UncheckedIOException | CommandFailure failed) {
            return unread(FileErrors.message(failed));
        }
    }

    /* Each member of etcd 3.4 hashes a password with its own salt. */
    private static Users withoutPasswords(Users users) {
        Users.Builder kept = users.toBuilder();
        kept.getUsersBuilderList().forEach(User.Builder::clearPassword);
        return kept.build();
    }

    /* Empty if the cluster lacks the revision. */
    private Optional<KeyDigest> liveKeys(long revision) {
        LongConsumer meter = files.progress().meter("comparing the keys at revision " + revision);
        RangeRequest.Builder request = RangeRequest.newBuilder().setKey(Side.ZERO)
                .setRangeEnd(Side.ZERO).setRevision(revision);
        KeyPages pages = new KeyPages();
        KeyDigest digest = new KeyDigest();
        for (Optional<RangeResponse> page = pages.read(cluster, request); page
                .isPresent(); page = pages.read(cluster, request)) {
            page.get().getKvsList().forEach(digest::add);
            meter.accept(page.get().getSerializedSize());
            if (!page.get().getMore()) {
                return Optional.of(digest);
            }
            request.setKey(page.get().getKvsList().getLast().getKey().concat(Side.ZERO));
        }
        return Optional.empty();
    }

    private Optional<Witness> unread(String cause) {
        if (Thread.currentThread().isInterrupted()) {
            throw Calls.interrupted();
        }
        files.progress()
                .say("warning: cannot compare the " + cluster.name() + " with its existing backup: "
                        + cause);
        return Optional.empty();
    }
}
