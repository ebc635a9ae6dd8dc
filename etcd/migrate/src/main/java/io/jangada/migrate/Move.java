// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Download;
import io.jangada.toolclient.reader.MemberMetrics;
import io.jangada.toolclient.reader.Progress;
import io.jangada.toolclient.reader.Side;
import io.jangada.toolclient.reader.UserReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** The two clusters of a command, and what it knows about them. */
public record Move(Side source, Side target, UserReader sourceUsers, UserReader targetUsers,
        Histories histories, Path tempDir,
        Progress progress) {

    static final String UNGUARDED = "an etcd target without authentication cannot block client writes: make sure"
            + " that no client uses the target,"
            + " and run \"migrate follow\" with --dest-unguarded";

    /**
     * A move between the clusters of two clients, which the caller closes.
     *
     * @param tempDir holds one snapshot, and the events that wait
     * @param out receives the lines for the operator
     */
    public static Move of(EtcdClient source, EtcdClient target, Path tempDir,
            Consumer<String> out) {
        return of(new Side("source", source, System::nanoTime),
                new Side("target", target, System::nanoTime), tempDir, new Progress(out));
    }

    static Move of(Side source, Side target, Path tempDir, Progress progress) {
        return new Move(source, target,
                new UserReader(source, () -> Download.of(source, tempDir, progress)),
                new UserReader(target, () -> Download.of(target, tempDir, progress)),
                new Histories(source, target, tempDir), tempDir,
                progress);
    }

    /** Accepts a target at exactly {@code revision} on the operator's word, if nothing can be compared. */
    public void trust(long revision) {
        histories.trust(revision);
    }

    /** Refuses two connected clusters that cannot make a move. */
    void checkPrograms() {
        for (Side side : List.of(source, target)) {
            if (!side.status().getVersion().matches("3\\.(4\\.([89]|\\d\\d)|[567]\\.).*")) {
                throw CommandFailure.error("the " + side.name() + " has version "
                        + side.status().getVersion()
                        + ", but live migration supports only 3.4.8 to 3.7");
            }
        }
        if (source.clusterId() == target.clusterId()) {
            throw CommandFailure.error("source and target have the same cluster ID "
                    + GoText.id(source.clusterId())
                    + ": check the endpoints, or give the target a different --initial-cluster-token");
        }
        if (!target.isJangada()
                && target.metrics().filter(MemberMetrics::areOfJangada).isPresent()) {
            throw CommandFailure
                    .error("a member of the target runs an earlier release of Jangada: upgrade it");
        }
        if (!source.isJangada() && !target.isJangada()) {
            throw CommandFailure
                    .error("neither the source nor the target runs this release of Jangada. For a live migration,"
                            + " at least one of them must. Check the endpoints");
        }
    }

    /** Runs a command. If it finds a difference, it ends with the advice for that state. */
    public void run(Runnable command) {
        try {
            try {
                command.run();
            } catch (Diverged differ) {
                throw Look.connect(this).as(State.DIVERGED, differ.evidence()).told()
                        .obstacle(Action.REFUSE);
            }
        } catch (StatusRuntimeException failed) {
            throw CommandFailure.error(Calls.text(failed));
        }
    }

    /** Whether any client could write to the target while it follows. */
    boolean isUnguarded() {
        return !target.isJangada() && !sourceUsers.stamp().getEnabled();
    }

    /** What the target would lose by getting the users and roles of the source, in words. */
    Optional<String> lossOfUsers() {
        if (targetUsers.stamp().getEnabled() && !sourceUsers.stamp().getEnabled()) {
            return Optional.of("authentication is on at the target, and off at the source");
        }
        return onlyAtTarget("user", Side::userNames)
                .or(() -> onlyAtTarget("role", Side::roleNames));
    }

    private Optional<String> onlyAtTarget(String kind, Function<Side, List<String>> names) {
        return names.apply(target).stream()
                .filter(Predicate.not(Set.copyOf(names.apply(source))::contains)).findFirst()
                .map(name -> "only the target has the " + kind + " "
                        + GoText.quoted(ByteString.copyFromUtf8(name)));
    }

    /** Whether the target still follows, and no switch is decided. Cheaper than a {@link Look}. */
    boolean isFollowing() {
        return Standing.record(target).getSource() == source.clusterId() && source.followed() == 0;
    }

    /** An etcd cannot refuse all other writers, and a standby may have been open for a while. The proof does not cover such writes. */
    void requireProvenRevision() {
        if (target.revision() != histories.equalRevision()) {
            throw Calls.notYet("a different client has written to the target after revision "
                    + histories.equalRevision());
        }
    }

    Target newTarget() {
        return target.isJangada() ? new JangadaTarget(this) : new EtcdTarget(this);
    }

    /** Compacts the target like the source, once its {@code revision} allows that. */
    void copyCompaction(Target writer, long revision) {
        long compacted = source.compactRevision();
        if (compacted <= revision && compacted > target.compactRevision()
                && writer.canCompact(compacted)) {
            requireProvenRevision();
            writer.compact(compacted);
        }
    }

    /**
     * Compacts a full standby at {@code revision} as far as the source has compacted. A source that compacts by size may always be past that
     * revision, and {@link #copyCompaction} would wait for ever. Returns whether the standby had such history.
     */
    boolean maybeFreeSpace(Target writer, long revision) {
        long compacted = Math.min(source.compactRevision(), revision);
        if (compacted <= target.compactRevision()) {
            return false;
        }
        requireProvenRevision();
        writer.compact(compacted);
        return true;
    }
}
