// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.directory;

import io.jangada.raft.model.Bytes;
import io.jangada.server.backup.RevisionBump;
import io.jangada.server.backup.SnapshotStatus;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How a member's cluster began: empty, from a snapshot, or by force. A restored or forced cluster may have the IDs of the old one, so members
 * compare their origins before they exchange any message (ADR 14). Immutable.
 *
 * <p>Two restores of one file differ only in their <b>founders</b>. Each restored member draws a random number at its first start, and
 * members that meet store each other's numbers. They connect only once they know the numbers of a majority. Any two majorities share a
 * member, so members of two restores that have both run know two numbers for it.
 */
public final class Origin {
    /** The origin of a cluster that was never restored or forced. Releases that know no origins count as this. */
    public static final Origin PLAIN = new Origin(Source.NONE, Map.of(), Force.NONE);
    /** The origin of a directory that began empty and has met no peer. It takes the origin of the first one. */
    public static final Origin UNDECIDED = new Origin(Source.NONE, Map.of(), Force.NONE);

    /** So many founders fit into a handshake. In a larger cluster, only those with the lowest IDs draw a number. */
    static final int FOUNDERS_MAX = 25;
    private static final long NOT_DRAWN = 0;
    private static final byte UNDECIDED_FORMAT = 0;
    private static final byte FORMAT = 1;
    private static final int HEAD_BYTES = 1 + Integer.BYTES + 2 * Long.BYTES + 1 + 2 * Long.BYTES;
    private static final String CURE = "; stop the members that have the wrong data. To let one of"
            + " them join the others, start it with an empty data directory";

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

    /** What each restored member computes alike from the file and the flags. */
    private record Source(int hash, long revision, RevisionBump bump) {
        static final Source NONE = new Source(0, 0, RevisionBump.NONE);
    }

    /** How often the cluster was forced, and the random number of the last time. */
    private record Force(long count, long number) {
        static final Force NONE = new Force(0, 0);
    }

    private final Source source;
    /** The founders' numbers by member ID; empty unless the cluster was restored. */
    private final Map<Long, Long> founders;
    private final Force force;

    private Origin(Source source, Map<Long, Long> founders, Force force) {
        this.source = source;
        this.founders = Map.copyOf(founders);
        this.force = force;
    }

    /** The origin that a restore of {@code snapshot} gives each of {@code members}. It has no number yet: see {@link #entered}. */
    public static Origin restored(SnapshotStatus snapshot, RevisionBump bump,
            Collection<Long> members) {
        Map<Long, Long> founders = new HashMap<>();
        members.stream().sorted().limit(FOUNDERS_MAX).forEach(id -> founders.put(id, NOT_DRAWN));
        return new Origin(new Source((int) snapshot.hash(), snapshot.revision(), bump), founders,
                Force.NONE);
    }

    /** The origin after {@code --force-new-cluster}. */
    public Origin forced(long random) {
        return new Origin(source, founders, new Force(force.count + 1, random));
    }

    /**
     * This origin as {@code member} stores it before it shows it. A founder adds its number while a majority is still missing. A founder that
     * learns the origin later adds none: it may have lost a directory whose number some peer knows.
     */
    public Origin entered(long member, long random) {
        if (isComplete() || !founders.containsKey(member) || founders.get(member) != NOT_DRAWN) {
            return this;
        }
        Map<Long, Long> more = new HashMap<>(founders);
        more.put(member, random == NOT_DRAWN ? 1 : random);
        return new Origin(source, more, force);
    }

    /** Whether the cluster was restored or forced. */
    public boolean isNewCluster() {
        return !founders.isEmpty() || force.count > 0;
    }

    /** Whether this is {@link #UNDECIDED}. */
    @SuppressWarnings("ReferenceEquality") // It has one instance.
    public boolean isUndecided() {
        return this == UNDECIDED;
    }

    private boolean isComplete() {
        long drawn = founders.values().stream().filter(number -> number != NOT_DRAWN).count();
        return founders.isEmpty() || force.count > 0 || 2 * drawn > founders.size();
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
        return hasSameRestore(theirs) && force.count > theirs.force.count
                ? new Superseded(reason)
                : new Refused(reason);
    }

    /** All that the two origins know; empty if they belong to different clusters. */
    public Optional<Origin> union(Origin other) {
        if (isUndecided() || other.isUndecided()) {
            return Optional.of(isUndecided() ? other : this);
        }
        if (!hasSameRestore(other) || !force.equals(other.force)) {
            return Optional.empty();
        }
        Map<Long, Long> all = new HashMap<>(founders);
        all.replaceAll((id, number) -> number == NOT_DRAWN ? other.number(id) : number);
        return Optional.of(new Origin(source, all, force));
    }

    private boolean hasSameRestore(Origin other) {
        return source.equals(other.source) && founders.keySet().equals(other.founders.keySet())
                && founders.keySet().stream().allMatch(id -> number(id) == NOT_DRAWN
                        || other.number(id) == NOT_DRAWN || number(id) == other.number(id));
    }

    private long number(long founder) {
        return founders.getOrDefault(founder, NOT_DRAWN);
    }

    private String difference(long self, long peer, Origin theirs) {
        return (source.equals(theirs.source) && force.equals(theirs.force)
                ? "members %x and %x belong to different restores of the same snapshot"
                        .formatted(self, peer)
                : "members %x and %x belong to different clusters: the first was %s, the second was %s"
                        .formatted(self, peer, this, theirs))
                + CURE;
    }

    /** Encodes this origin, for a peer and for the disk. {@link #PLAIN} is empty. */
    public Bytes encode() {
        if (!isNewCluster()) {
            return isUndecided() ? Bytes.wrap(new byte[]{UNDECIDED_FORMAT}) : Bytes.EMPTY;
        }
        ByteBuffer target = ByteBuffer.allocate(HEAD_BYTES + founders.size() * 2 * Long.BYTES)
                .put(FORMAT).putInt(source.hash).putLong(source.revision)
                .putLong(source.bump.revisions()).put((byte) (source.bump.markCompacted() ? 1 : 0))
                .putLong(force.count).putLong(force.number);
        new TreeMap<>(founders).forEach((id, number) -> target.putLong(id).putLong(number));
        return Bytes.copyOf(target.flip());
    }

    /** Decodes an origin; empty if the format is unknown. */
    public static Optional<Origin> decode(Bytes encoded) {
        if (encoded.isEmpty() || encoded.equals(UNDECIDED.encode())) {
            return Optional.of(encoded.isEmpty() ? PLAIN : UNDECIDED);
        }
        ByteBuffer from = encoded.asByteBuffer();
        try {
            return from.get() == FORMAT
                    ? Optional.of(read(from)).filter(origin -> origin.encode().equals(encoded)
                            && origin.founders.size() <= FOUNDERS_MAX)
                    : Optional.empty();
        } catch (BufferUnderflowException | IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private static Origin read(ByteBuffer from) {
        Source source = new Source(from.getInt(), from.getLong(),
                new RevisionBump(from.getLong(), from.get() != 0));
        Force force = new Force(from.getLong(), from.getLong());
        Map<Long, Long> founders = new HashMap<>();
        while (from.hasRemaining()) {
            founders.put(from.getLong(), from.getLong());
        }
        return new Origin(source, founders, force);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Origin origin && encode().equals(origin.encode());
    }

    @Override
    public int hashCode() {
        return encode().hashCode();
    }

    /** How the cluster began, for the log. Hash and revision are those that {@code snapshot status} prints. */
    @Override
    public String toString() {
        if (force.count > 0) {
            return "begun by --force-new-cluster (%x)".formatted(force.number);
        }
        if (founders.isEmpty()) {
            return isUndecided() ? "begun empty" : "not restored";
        }
        return "restored from the snapshot with hash %x at revision %s".formatted(source.hash,
                source.revision)
                + (source.bump.revisions() == 0 ? "" : " + " + source.bump.revisions())
                + (source.bump.markCompacted() ? " (compacted)" : "");
    }
}
