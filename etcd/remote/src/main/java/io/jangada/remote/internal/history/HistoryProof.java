// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.history;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.Users;
import io.jangada.remote.internal.chain.Chain;
import io.jangada.remote.internal.chain.ChainFiles;
import io.jangada.remote.internal.chain.FileName;
import io.jangada.remote.internal.chain.Segment;
import io.jangada.remote.internal.identity.Doubt;
import io.jangada.remote.internal.identity.Identities;
import io.jangada.remote.internal.output.CommandFailure;
import io.jangada.remote.internal.reader.Calls;
import io.jangada.remote.internal.reader.Download;
import io.jangada.remote.internal.reader.KeyPages;
import io.jangada.remote.internal.reader.Side;
import io.jangada.remote.internal.reader.UserReader;
import io.jangada.remote.internal.restore.Catalog;
import io.jangada.remote.internal.restore.Moment;
import io.jangada.remote.internal.restore.Moments;
import io.jangada.remote.internal.restore.PastState;
import io.jangada.server.internal.shared.text.FileErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Decides whether a chain is the past of a running cluster. For the thread that owns the {@link Side}.
 *
 * <p>A member that has run since the chain's end proves it at once. Otherwise the cluster must have the chain's {@linkplain Identities
 * identity}, and the keys and users of its end. That comparison reads as much as a restore, but costs nothing before a restart, and needs
 * no preparation that a crash could prevent. A recorded HashKV would not do: each compaction changes it.
 *
 * <p>Leases are not compared, because they change without a revision. The first round on each connection records them all.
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

    /** Empty if the cluster's next revisions belong to {@code chain}. */
    public Optional<Doubt> doubtToAppend(Chain chain) throws IOException {
        return doubt(chain, last -> Identities.doubt(last, cluster));
    }

    /** Empty if {@code chain} is the cluster's past. The endpoints may differ from the backup's. */
    public Optional<Doubt> doubtAsPast(Chain chain) throws IOException {
        return doubt(chain, last -> Identities.doubtAtAnyEndpoint(last, cluster));
    }

    private Optional<Doubt> doubt(Chain chain, Function<BackupHeader, Optional<Doubt>> identity)
            throws IOException {
        Optional<BackupHeader> last = chain.last().map(Segment.Link::header);
        if (last.isEmpty()) {
            return Optional.of(Doubt.NO_SNAPSHOT);
        }
        return Calls.unless(Status.Code.PERMISSION_DENIED, () -> identity.apply(last.get())
                .or(() -> cluster.hasRunSince(last.get().getRunsList())
                        ? Optional.empty()
                        : compare(chain, last.get())))
                .orElse(Optional.of(Doubt.NO_PERMISSION));
    }

    /* A comparison that can never succeed must not stop the backup. So only a lost connection makes the caller retry. */
    private Optional<Doubt> compare(Chain chain, BackupHeader last) {
        cluster.userNames(); // Fails without the role root, before the download.
        if (cluster.compactRevision() > last.getRevision()) {
            return Optional.of(Doubt.COMPACTED);
        }
        if (chain.numbers(FileName.Kind.MANIFEST).isEmpty()) {
            return Optional.of(Doubt.NO_SNAPSHOT);
        }
        try (PastState end = Catalog.of(files, new Moments(Clock.systemUTC()), chain.number())
                .fetch(new Moment.Latest(), tempDir)) {
            // A snapshot can be ahead of the last segment, so the end has its own revision.
            if (end.revision() < last.getRevision()) {
                return Optional.of(Doubt.NO_SNAPSHOT);
            }
            return continuesUsers(end.users()) ? compareKeys(end) : Optional.of(Doubt.OTHER_USERS);
        } catch (StatusRuntimeException failed) {
            if (failed.getStatus().getCode() == Status.Code.UNAVAILABLE) {
                throw failed;
            }
            return notCompared(chain, Calls.text(failed));
        } catch (IOException | UncheckedIOException | CommandFailure failed) {
            return notCompared(chain, FileErrors.message(failed));
        }
    }

    /* The cluster keeps no history of users. Newer users replace the chain's in the next round. */
    private boolean continuesUsers(Users stored) {
        UserReader reader = new UserReader(cluster,
                () -> Download.of(cluster, tempDir, files.progress()));
        long revision = reader.stamp().getRevision();
        if (revision != stored.getRevision()) {
            return revision > stored.getRevision();
        }
        Users live = reader.all();
        // "auth enable" keeps the revision, but "auth disable" raises it.
        return (live.getEnabled() || !stored.getEnabled())
                && Set.copyOf(live.getUsersList()).equals(Set.copyOf(stored.getUsersList()))
                && Set.copyOf(live.getRolesList()).equals(Set.copyOf(stored.getRolesList()));
    }

    private Optional<Doubt> compareKeys(PastState end) throws IOException {
        Optional<KeyDigest> live = liveKeys(end.revision());
        if (live.isEmpty()) {
            return Optional
                    .of(cluster.revision() < end.revision() ? Doubt.BEHIND : Doubt.COMPACTED);
        }
        KeyDigest stored = new KeyDigest();
        end.forEachKey(stored::add);
        return stored.matches(live.get()) ? Optional.empty() : Optional.of(Doubt.OTHER_KEYS);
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

    private Optional<Doubt> notCompared(Chain chain, String cause) {
        if (Thread.currentThread().isInterrupted()) {
            throw Calls.interrupted();
        }
        files.progress().say("warning: cannot compare chain " + chain.number() + " with the "
                + cluster.name() + ": " + cause);
        return Optional.of(Doubt.NOT_COMPARED);
    }
}
