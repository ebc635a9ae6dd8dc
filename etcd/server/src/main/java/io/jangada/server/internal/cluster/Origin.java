// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.cluster;

import com.google.protobuf.ByteString;
import io.jangada.network.tcp.Admission;
import io.jangada.raft.model.Bytes;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.backup.SnapshotStatus;
import io.jangada.server.internal.etcdfiles.EtcdLog;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;

/**
 * How a member's cluster began: empty, from a snapshot, from the directories of etcd, or by force. Such clusters may have the same IDs, so
 * members compare their origins before they exchange any message (ADR 14). Two restores of one file, or two imports of one etcd, differ in
 * their {@link Founders}. Immutable.
 *
 * <p>Besides its kind, an origin holds:
 * <ul>
 * <li>After an empty start: nothing. All such clusters share the origin <em>plain</em>.
 * <li>After a restore: the snapshot's hash and revision, the revision bump, and a random number from each initial member.
 * <li>After an import: the Raft terms that etcd had reached, and a random number from each voter of etcd's last configuration.
 * <li>After {@code --force-new-cluster}: the previous origin, how often the flag has been used, and a random number.
 * </ul>
 *
 * <p>Except after an import, the Raft group draws a <em>history ID</em> with its first write. Two clusters that began empty differ only in that
 * ID. A running member {@linkplain #inHistory adds} it for its health report and its metric. The handshake and the identity file lack it: the
 * group itself keeps two histories apart, and its members must connect to learn of each other.
 *
 * <p>A member with an empty directory adopts the most common origin among the peers in {@code --initial-cluster}. After a tie, it refuses
 * to start. If no peer responds, it adopts the origin of the first peer that it connects to, or plain if that peer has none either.
 */
public final class Origin {
    /** The origin of a cluster that began empty, and was never forced. Releases that know no origins count as this. */
    public static final Origin PLAIN = new Origin(Snapshot.NONE, Founders.NONE, Force.NONE);
    /** The origin of a directory that began empty and has met no peer. It takes the origin of the first one. */
    public static final Origin UNDECIDED = new Origin(Snapshot.NONE, Founders.NONE, Force.NONE);

    private static final byte UNDECIDED_FORMAT = 0;
    private static final byte SNAPSHOT_FORMAT = 1;
    private static final byte ETCD_FORMAT = 2;
    private static final String CURE = "; stop the members that have the wrong data. To let one of"
            + " them join the others, move its data directory away, and start it again";

    /** The result of a meeting with a peer. */
    public sealed interface Meeting {}

    /** The two may connect, once this member has stored {@code origin}. */
    public record Agreed(Origin origin) implements Meeting {}

    /** The two agree, and this member stores {@code origin}. They may not connect before they know a majority of the founders. */
    public record Waiting(Origin origin) implements Meeting {}

    /** The two belong to different clusters. */
    public record Refused(String reason) implements Meeting {}

    /** The peer belongs to the cluster from which this one was forced, and so was removed. */
    public record Superseded(String reason) implements Meeting {}

    /** Where the cluster's first data came from. */
    private sealed interface Source {}

    /** What each restored member computes alike from the file and the flags. */
    private record Snapshot(int hash, long revision, RevisionBump bump) implements Source {
        static final Snapshot NONE = new Snapshot(0, 0, RevisionBump.NONE);
    }

    /** The highest term that etcd had reached, and the highest term of an entry, on the founders that have formed a majority, or met so far. */
    private record Etcd(long term, long entryTerm) implements Source {}

    /** How often the cluster was forced, and the random number of the last time. */
    private record Force(long count, long number) {
        static final Force NONE = new Force(0, 0);
    }

    private final Source source;
    private final Founders founders;
    private final Force force;
    private final long history;

    private Origin(Source source, Founders founders, Force force) {
        this(source, founders, force, 0);
    }

    private Origin(Source source, Founders founders, Force force, long history) {
        this.history = history;
        this.source = source;
        this.founders = founders;
        this.force = force;
    }

    /** The origin that a restore of {@code snapshot} gives each of {@code members}. It has no number yet: see {@link #entered}. */
    public static Origin restored(SnapshotStatus snapshot, RevisionBump bump,
            Collection<Long> members) {
        return new Origin(new Snapshot((int) snapshot.hash(), snapshot.revision(), bump),
                Founders.of(members), Force.NONE);
    }

    /**
     * The origin of the member that imports {@code log}, with its number.
     *
     * @param entryTerm of the last entry in etcd's log or database
     */
    public static Origin imported(EtcdLog log, long entryTerm, Collection<Long> voters,
            long random) {
        return new Origin(new Etcd(Math.max(log.term(), entryTerm), entryTerm),
                Founders.of(voters).drawn(log.memberId(), random), Force.NONE);
    }

    /** The origin after {@code --force-new-cluster}. */
    public Origin forced(long random) {
        return new Origin(source, founders, new Force(force.count + 1, random));
    }

    /**
     * This origin as {@code member} stores it before it shows it. A founder adds its number while a majority is still missing. A founder that
     * learns the origin later adds none: it may have lost a directory whose number some peer knows. In an import, an empty founder adds none
     * either, since it does not know its term in etcd.
     */
    public Origin entered(long member, long random) {
        return isComplete() || isImported()
                ? this
                : new Origin(source, founders.drawn(member, random), force);
    }

    /** This origin with the history ID {@code id}; 0 stands for none. A single member that has written is no longer undecided. */
    public Origin inHistory(long id) {
        return id == history ? this : new Origin(source, founders, force, id);
    }

    /** See {@link #inHistory}. */
    public long history() {
        return history;
    }

    /** Whether the cluster was restored, imported or forced. */
    public boolean isNewCluster() {
        return !founders.equals(Founders.NONE) || force.count > 0;
    }

    /** Whether the cluster began with {@code --force-new-cluster}. */
    public boolean isForced() {
        return force.count > 0;
    }

    /** Whether the cluster began with the directories of etcd. */
    public boolean isImported() {
        return source instanceof Etcd;
    }

    /** Whether this is {@link #UNDECIDED}. */
    @SuppressWarnings("ReferenceEquality") // It has one instance.
    public boolean isUndecided() {
        return this == UNDECIDED;
    }

    private boolean isComplete() {
        return founders.equals(Founders.NONE) || force.count > 0 || founders.hasMajority();
    }

    /**
     * Member {@code self}, which has this origin, meets {@code peer}. A reason has the same text on both members.
     *
     * @param random for {@link #entered}
     */
    public Meeting meet(long self, long peer, Origin theirs, long random) {
        Optional<Origin> common = union(theirs);
        if (common.isPresent()) {
            Origin next = common.get().isUndecided() ? PLAIN : common.get().entered(self, random);
            return next.isComplete() ? new Agreed(next) : new Waiting(next);
        }
        String reason = self < peer
                ? difference(self, peer, theirs)
                : theirs.difference(peer, self, this);
        return hasSameBeginning(theirs) && force.count > theirs.force.count
                ? new Superseded(reason)
                : new Refused(reason);
    }

    /** All that the two origins know; empty if they belong to different clusters. */
    public Optional<Origin> union(Origin other) {
        if (isUndecided() || other.isUndecided()) {
            return Optional.of(isUndecided() ? other : this);
        }
        if (!hasSameBeginning(other) || !force.equals(other.force)
                || (history != 0 && other.history != 0 && history != other.history)) {
            return Optional.empty();
        }
        Origin both = other.isComplete() && !isComplete() ? other.with(this) : with(other);
        return Optional.of(both.inHistory(history | other.history));
    }

    /** Whether two serving members with these encoded origins can belong to one cluster. False if a format is unknown. */
    public static boolean agree(ByteString one, ByteString other) {
        return ofServing(one).flatMap(first -> ofServing(other).flatMap(first::union)).isPresent();
    }

    /* A single member meets no peer, and so serves while it is undecided. It must not match a restored or forced one. */
    private static Optional<Origin> ofServing(ByteString encoded) {
        return decode(Bytes.wrap(encoded.toByteArray()))
                .map(origin -> origin.isUndecided() ? PLAIN : origin);
    }

    private Origin with(Origin other) {
        Source both = !isComplete() && source instanceof Etcd own
                && other.source instanceof Etcd theirs
                        ? new Etcd(Math.max(own.term, theirs.term),
                                Math.max(own.entryTerm, theirs.entryTerm))
                        : source;
        return new Origin(both, founders.filledFrom(other.founders), force);
    }

    /* The members of one etcd stop at different entries, so they may list different founders. */
    private boolean hasSameBeginning(Origin other) {
        return !founders.contradicts(other.founders) && switch (source) {
            case Snapshot _ -> source.equals(other.source)
                    && founders.numbers().keySet().equals(other.founders.numbers().keySet());
            case Etcd own -> other.source instanceof Etcd theirs
                    && !wentOn(own, founders, theirs) && !wentOn(theirs, other.founders, own);
        };
    }

    /* No entry has a higher term than all members of a majority. So if one has, etcd elected a leader after they were imported. */
    private static boolean wentOn(Etcd imported, Founders by, Etcd later) {
        return by.hasMajority() && later.entryTerm > imported.term;
    }

    private String difference(long self, long peer, Origin theirs) {
        String what;
        if (force.equals(theirs.force) && isImported() && theirs.isImported()) {
            what = "belong to different imports from etcd";
        } else if (force.equals(theirs.force) && source.equals(theirs.source)) {
            what = "belong to different restores of the same snapshot";
        } else {
            what = "belong to different clusters: the first was %s, the second was %s"
                    .formatted(this, theirs);
        }
        return "members %x and %x %s".formatted(self, peer, what) + CURE;
    }

    /** Encodes this origin, for a peer and for the disk, without its history ID. {@link #PLAIN} is empty. */
    public Bytes encode() {
        if (!isNewCluster()) {
            return isUndecided() ? Bytes.wrap(new byte[]{UNDECIDED_FORMAT}) : Bytes.EMPTY;
        }
        ByteBuffer target = ByteBuffer.allocate(Admission.CREDENTIAL_BYTES_MAX);
        switch (source) {
            case Snapshot(int hash, long revision, RevisionBump bump) ->
                target.put(SNAPSHOT_FORMAT).putInt(hash).putLong(revision).putLong(bump.revisions())
                        .put((byte) (bump.markCompacted() ? 1 : 0));
            case Etcd(long term, long entryTerm) ->
                target.put(ETCD_FORMAT).putLong(term).putLong(entryTerm);
        }
        founders.write(target.putLong(force.count).putLong(force.number));
        return Bytes.copyOf(target.flip());
    }

    /** Decodes an origin; empty if the format is unknown. */
    public static Optional<Origin> decode(Bytes encoded) {
        if (encoded.isEmpty() || encoded.equals(UNDECIDED.encode())) {
            return Optional.of(encoded.isEmpty() ? PLAIN : UNDECIDED);
        }
        try {
            return Optional.of(read(encoded.asByteBuffer()))
                    .filter(origin -> origin.encode().equals(encoded));
        } catch (BufferUnderflowException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static Origin read(ByteBuffer from) {
        Source source = switch (from.get()) {
            case SNAPSHOT_FORMAT -> new Snapshot(from.getInt(), from.getLong(),
                    new RevisionBump(from.getLong(), from.get() != 0));
            case ETCD_FORMAT -> new Etcd(from.getLong(), from.getLong());
            default -> throw new IllegalArgumentException(
                    "cannot decode how the cluster was created: the record is corrupt, or a later release wrote it");
        };
        Force force = new Force(from.getLong(), from.getLong());
        return new Origin(source, Founders.read(from), force);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Origin origin && encode().equals(origin.encode())
                && history == origin.history;
    }

    @Override
    public int hashCode() {
        return encode().hashCode();
    }

    /** How the cluster began, in the same words on all its members. Hash and revision are those that {@code snapshot status} prints. */
    @Override
    public String toString() {
        return history == 0
                ? describeBeginning()
                : "%s (history %x)".formatted(isNewCluster() ? describeBeginning() : "begun empty",
                        history);
    }

    /** Like {@link #toString}, without the history ID. Members that lack the ID, or run release 0.7.0, use the same words. */
    public String describeBeginning() {
        if (force.count > 0) {
            return "begun by --force-new-cluster (%x)".formatted(force.number);
        }
        if (!isNewCluster()) {
            return isUndecided() ? "begun empty" : "not restored";
        }
        return switch (source) {
            case Snapshot(int hash, long revision, RevisionBump bump) ->
                "restored from the snapshot with hash %x at revision %s".formatted(hash, revision)
                        + (bump.revisions() == 0 ? "" : " + " + bump.revisions())
                        + (bump.markCompacted() ? " (compacted)" : "");
            case Etcd _ -> "imported from etcd";
        };
    }
}
