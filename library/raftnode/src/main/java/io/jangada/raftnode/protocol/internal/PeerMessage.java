// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.network.HostPort;
import io.jangada.network.Network;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;
import io.jangada.raftnode.wire.internal.MessageTable;
import io.jangada.raftnode.wire.internal.MessageTable.Kind;
import io.jangada.raftnode.wire.internal.ProtocolVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A message from one member to another, beside Raft's own (docs/internals/protocol.md). Any message may be lost. Immutable.
 *
 * <p><b>A new kind of message goes here:</b> add a record and its row in {@link Tags}. The compiler then asks for its case in
 * {@code PeerMessageHandler}, and the first paragraph of its comment goes into the reference. Older members ignore it. They also ignore
 * a new field at the end of a message; read such a field only if {@link FieldReader#hasMore}.
 *
 * <p>Raft's {@code Message} takes no new kinds: it mirrors etcd's raftpb, and programs switch over it. The network is a layer below, and
 * carries each of these messages as one {@linkplain Network#sendNote note}. The application is a layer above, and owns the body of a
 * {@link Question}.
 */
public sealed interface PeerMessage {
    /** The tag of each kind. */
    final class Tags {
        /**
         * With 3 to 5, a leader of version 1 could let another member send its snapshots. With 18 and 19, a member of version 4 asks for a
         * peer's groups. It must get no answer, or it would vote in a group that the peer has only forgotten.
         */
        public static final Set<Integer> RETIRED = Set.of(3, 4, 5, 18, 19);

        public static final MessageTable<PeerMessage> TABLE = new MessageTable<>(RETIRED, List.of(
                new Kind<>(1, Introduction.class, Introduction::read),
                new Kind<>(2, ReportAnswer.class, ReportAnswer::read),
                new Kind<>(6, ProposalsRefused.class, ProposalsRefused::read),
                new Kind<>(7, Removed.class, Removed::read),
                new Kind<>(8, Question.class, Question::read),
                new Kind<>(9, Answer.class, Answer::read),
                new Kind<>(10, HostHeartbeat.class, HostHeartbeat::read),
                new Kind<>(11, ReportPage.class, ReportPage::read),
                new Kind<>(12, PageAnswer.class, PageAnswer::read),
                new Kind<>(13, PagesWanted.class, _ -> new PagesWanted()),
                new Kind<>(16, LeaderOffer.class, LeaderOffer::read),
                new Kind<>(17, LeaderAnswer.class, LeaderAnswer::read),
                new Kind<>(20, ChecksumWanted.class,
                        in -> new ChecksumWanted(in.int64(), in.int64(), in.int64(), in.int32())),
                new Kind<>(21, LogEndWanted.class,
                        in -> new LogEndWanted(in.int64(), in.int64())),
                new Kind<>(22, Superseded.class, Superseded::read),
                new Kind<>(23, LineageKnown.class,
                        in -> new LineageKnown(Run.read(in), in.int64(), Lineage.read(in))),
                new Kind<>(24, ChangeWanted.class,
                        in -> new ChangeWanted(in.int64(), in.int64(), ChangeRequest.read(in))),
                new Kind<>(28, HistoryWanted.class,
                        in -> new HistoryWanted(in.int64(), in.int64(), in.int32(),
                                in.list(GroupHistory.HOSTS_MAX, in::int64))),
                new Kind<>(29, DeclaredNew.class,
                        in -> new DeclaredNew(in.int64(), in.int64(), in.entryId(),
                                Run.read(in)))));

        private Tags() {}
    }

    /** Decodes a message; empty if its tag is unknown or a field is malformed. */
    static Optional<PeerMessage> decode(Bytes bytes) {
        return Tags.TABLE.decode(bytes);
    }

    /** The tag and the fields. */
    default Bytes encode() {
        return Tags.TABLE.encode(this, this::write);
    }

    /** Writes the fields, without the tag. */
    void write(FieldWriter out);

    /**
     * A member reports its state to each peer.
     *
     * <p>It is the first message on each connection, and the sender repeats it at least once a second.
     *
     * @param report the sender's run and logs, by which the peers detect a data loss or a removal
     * @param addresses where the sender listens; empty if it does not know that yet
     * @param programVersion see {@code RaftHostBuilder.version}
     * @param fullDisks the groups for which the sender's disk is full. A leader sends it no entries while the others can commit
     * @param wallMillis the sender's time of day, for {@code PeerClocks}
     * @param skips the entries that the sender has skipped, for {@code PeerSkips}
     * @param keepsUp whether none of the sender's state machines lags, which makes it a preferred leader
     * @param isLazy whether the sender is lazy in all its groups, so that leaders delay its commit notices
     * @param stalls the sender's parts that make no progress, and whether it is closing
     * @param protocolVersion the sender's {@link ProtocolVersion}; 0 for a release that names none
     */
    record Introduction(Report report, List<HostPort> addresses, int programVersion,
            GroupSet fullDisks, long wallMillis, Skips skips, boolean keepsUp, boolean isLazy,
            Stalls stalls, int protocolVersion) implements PeerMessage {

        /** The addresses are encoded as a list of one member. The receiver ignores that member's ID. */
        private static final long UNUSED_ID = 1;

        public Introduction {
            addresses = List.copyOf(addresses);
        }

        /** Whether the sender runs a release that this member does not talk to. */
        public boolean isTooOld() {
            return protocolVersion < ProtocolVersion.OLDEST;
        }

        @Override
        public void write(FieldWriter out) {
            report.run().write(out);
            report.follows().write(out);
            report.asks().write(out);
            out.map(report.durable(), out::entryId);
            out.map(report.losses(), loss -> out.int64(loss.token()).flag(loss.wasVoter()));
            out.sizedBytes(MemberAddresses.encode(List.of(new Member(UNUSED_ID, addresses))));
            report.known().write(out);
            out.int32(programVersion);
            fullDisks.write(out);
            out.int64(wallMillis);
            skips.write(out);
            out.flag(keepsUp);
            out.flag(isLazy);
            out.flag(true); // Without this flag and the next, 0.7.0 would take the sender for an older release.
            stalls.write(out);
            out.flag(true);
            report.writeTail(out.int32(protocolVersion));
        }

        private static Introduction read(FieldReader in) {
            Run run = Run.read(in);
            Run follows = Run.read(in);
            GroupSet asks = GroupSet.read(in);
            var durable = in.map(GroupSet.COUNT_MAX, in::entryId);
            var losses = in.map(GroupSet.COUNT_MAX, () -> new Report.Loss(in.int64(), in.flag()));
            List<HostPort> addresses = readAddresses(in);
            Run known = Run.read(in);
            int programVersion = in.int32();
            Report report = new Report(run, follows, known, asks, durable, losses);
            try {
                return readRest(in, report, addresses, programVersion);
            } catch (MalformedFieldException malformed) {
                if (in.hasMore()) {
                    throw malformed;
                }
                // The releases up to 0.5.0 end between two fields, before the protocol version.
                return new Introduction(report, addresses, programVersion, GroupSet.NONE, 0,
                        Skips.NONE, false, false, Stalls.NONE, 0);
            }
        }

        private static Introduction readRest(FieldReader in, Report report,
                List<HostPort> addresses, int programVersion) {
            GroupSet fullDisks = GroupSet.read(in);
            long wallMillis = in.int64();
            Skips skips = Skips.read(in);
            boolean keepsUp = in.flag();
            boolean isLazy = in.flag();
            var _ = in.flag();
            Stalls stalls = Stalls.read(in);
            var _ = in.flag();
            int protocolVersion = in.int32();
            return new Introduction(report.withTail(in), addresses, programVersion, fullDisks,
                    wallMillis, skips, keepsUp, isLazy, stalls, protocolVersion);
        }

        private static List<HostPort> readAddresses(FieldReader in) {
            List<Member> members = MemberAddresses.decode(in.sizedBytes());
            if (members.size() != 1) {
                throw new MalformedFieldException(
                        "malformed data: expected the addresses of one member, but got those of "
                                + members.size() + " members");
            }
            return members.getFirst().addresses();
        }
    }

    /**
     * A peer sends a member its records about that member, so the member can detect its own data loss.
     *
     * <p>The peer answers a {@link Report} if the member asks, seems to have lost data, or must learn how far its repair is.
     *
     * @param known the receiver's run that the sender has recorded; {@link Run#NONE} if there is none
     * @param isAlive whether {@code known} is another run than the report's, and the sender has heard from it in the last three seconds
     * @param promises for each group that the report asks about, the highest term and index that the receiver's earlier runs had
     * @param strangerIn the groups that have begun without the receiver, as far as the sender knows
     * @param electorates by group, the voters, if they may have changed after the receiver's commit index, or its log has no entries
     * @param bindings by group, the receiver's binding, if its report shows that it lacks that
     * @param sender the sender's current run
     * @param usedGroups the groups that the sender stores, or in which it remembers the receiver's promises. It lists them only if it proves
     *     the loss of another directory; otherwise they may be {@linkplain GroupSet#ANY any}. Only release 0.7.0 reads them
     */
    record ReportAnswer(Run known, boolean isAlive, Map<Long, EntryId> promises,
            Set<Long> strangerIn, Map<Long, Electorate> electorates,
            Map<Long, Binding> bindings, Run sender, GroupSet usedGroups) implements PeerMessage {

        /** The room for bindings, used groups and electorates in one answer. The receiver asks again about the groups that did not fit. */
        public static final int ELECTORATES_BYTES_MAX = 24 << 10;
        private static final int VOTERS_MAX = 1_000;

        public ReportAnswer {
            promises = Map.copyOf(promises);
            strangerIn = Set.copyOf(strangerIn);
            electorates = Map.copyOf(electorates);
            bindings = Map.copyOf(bindings);
        }

        @Override
        public void write(FieldWriter out) {
            known.write(out);
            out.flag(isAlive);
            out.map(promises, out::entryId);
            out.int32(0); // An empty map. Release 0.7.0 reads it, and fills it only for its older peers and for rollbacks.
            out.set(strangerIn, out::int64);
            out.map(electorates, one -> out.int64(one.index()).set(one.voters(), out::int64));
            out.map(bindings, one -> one.write(out));
            sender.write(out);
            if (!usedGroups.equals(GroupSet.ANY)) {
                usedGroups.write(out);
            }
        }

        private static ReportAnswer read(FieldReader in) {
            Run known = Run.read(in);
            boolean isAlive = in.flag();
            var promises = in.map(GroupSet.COUNT_MAX, in::entryId);
            var _ = in.map(GroupSet.COUNT_MAX, in::flag);
            var strangerIn = in.set(GroupSet.COUNT_MAX, in::int64);
            var electorates = in.map(GroupSet.COUNT_MAX,
                    () -> new Electorate(in.int64(), in.set(VOTERS_MAX, in::int64)));
            return new ReportAnswer(known, isAlive, promises, strangerIn, electorates,
                    in.map(GroupSet.COUNT_MAX, () -> Binding.read(in)), Run.read(in),
                    in.hasMore() ? GroupSet.read(in) : GroupSet.ANY);
        }
    }

    /**
     * A host with several groups reports the shared groups that have changed.
     *
     * <p>The sender repeats a page until it has the {@link PageAnswer}.
     *
     * @param number counts the pages of this run for this receiver, from 1
     * @param first the pages from this number on cover all shared groups
     * @param hasMore whether further groups wait for the next page
     * @param gone the groups about which the sender no longer reports
     */
    record ReportPage(long number, long first, boolean hasMore, Report report,
            Set<Long> gone) implements PeerMessage {

        public static final int GROUPS_MAX = 500;

        public ReportPage {
            gone = Set.copyOf(gone);
        }

        @Override
        public void write(FieldWriter out) {
            report.write(out.int64(number).int64(first).flag(hasMore));
            out.set(gone, out::int64);
            report.writeTail(out);
        }

        private static ReportPage read(FieldReader in) {
            long number = in.int64();
            long first = in.int64();
            boolean hasMore = in.flag();
            Report report = Report.read(in);
            Set<Long> gone = in.set(GROUPS_MAX, in::int64);
            return new ReportPage(number, first, hasMore, report.withTail(in), gone);
        }
    }

    /**
     * A peer acknowledges a {@link ReportPage}.
     *
     * <p>The page has this {@code number}, and belongs to the receiver's {@code run}.
     *
     * @param lacksPages whether the sender lacks earlier pages; the receiver then reports all shared groups again
     */
    record PageAnswer(Run run, long number, boolean lacksPages,
            ReportAnswer answer) implements PeerMessage {
        @Override
        public void write(FieldWriter out) {
            run.write(out);
            answer.write(out.int64(number).flag(lacksPages));
        }

        private static PageAnswer read(FieldReader in) {
            return new PageAnswer(Run.read(in), in.int64(), in.flag(), ReportAnswer.read(in));
        }
    }

    /**
     * A peer that is missing report pages, for example after restarting, asks a host to resend all pages.
     *
     * <p>It answers an introduction that leaves the host's groups to pages.
     */
    record PagesWanted() implements PeerMessage {
        @Override
        public void write(FieldWriter out) {}
    }

    /**
     * A member tells a proposer that it has dropped these forwarded proposals.
     *
     * <p>The sender will never append them. If this message is lost, the proposals time out.
     *
     * @param sequences the receiver's sequence numbers of the proposals; at most {@link #SEQUENCES_MAX}
     */
    record ProposalsRefused(long group, RefusalReason reason,
            List<Long> sequences) implements PeerMessage {

        public static final int SEQUENCES_MAX = 4_000;

        public ProposalsRefused {
            sequences = List.copyOf(sequences);
        }

        @Override
        public void write(FieldWriter out) {
            out.int64(group).int8(reason.code()).list(sequences, out::int64);
        }

        private static ProposalsRefused read(FieldReader in) {
            return new ProposalsRefused(in.int64(), RefusalReason.of(in.int8()),
                    in.list(SEQUENCES_MAX, in::int64));
        }
    }

    /**
     * A host sends one heartbeat for all groups that it shares with the receiver.
     *
     * <p>Two hosts exchange it if either runs several groups: four times per election timeout, and whenever the sender's table changes.
     *
     * @param intervalNanos how often the sender sends and expects this message
     * @param isStalled whether the sender holds back changes, because it does not hear the receiver
     * @param copy how far the sender has copied the receiver's table
     * @param changes of the sender's table
     */
    record HostHeartbeat(long intervalNanos, boolean isStalled, TablePosition copy,
            RowChanges changes) implements PeerMessage {
        @Override
        public void write(FieldWriter out) {
            out.int64(intervalNanos).flag(isStalled);
            copy.write(out);
            changes.write(out);
        }

        private static HostHeartbeat read(FieldReader in) {
            return new HostHeartbeat(in.int64(), in.flag(), TablePosition.read(in),
                    RowChanges.read(in));
        }
    }

    /**
     * A peer tells a member that it was removed from a group.
     *
     * <p>The sender repeats this while the receiver reports a log of that group.
     *
     * @param index an index at which the receiver is no member; 0 if the sender knows none
     */
    record Removed(long group, long index) implements PeerMessage {
        @Override
        public void write(FieldWriter out) {
            out.int64(group);
            if (index != 0) {
                out.int64(index);
            }
        }

        private static Removed read(FieldReader in) {
            return new Removed(in.int64(), in.hasMore() ? in.int64() : 0);
        }
    }

    /**
     * A leader asks a possible successor which groups it is willing to lead.
     *
     * <p>Once a second, it sends an offer without groups, which only asks how many groups the receiver leads.
     *
     * @param number the sender's number for this offer
     * @param leaderCount how many groups the sender leads
     * @param wantedCount the most groups that the receiver should accept
     * @param isForBalance whether the reason is the receiver's lower count, and not its higher priority
     * @param priorities by offered group, the sender's own priority; at most {@link #GROUPS_MAX}
     */
    record LeaderOffer(long number, int leaderCount, int wantedCount, boolean isForBalance,
            Map<Long, Integer> priorities) implements PeerMessage {

        public static final int GROUPS_MAX = 32;

        public LeaderOffer {
            priorities = Map.copyOf(priorities);
        }

        @Override
        public void write(FieldWriter out) {
            out.int64(number).int32(leaderCount).int32(wantedCount).flag(isForBalance);
            out.map(priorities, out::int32);
        }

        private static LeaderOffer read(FieldReader in) {
            return new LeaderOffer(in.int64(), in.int32(), in.int32(), in.flag(),
                    in.map(GROUPS_MAX, in::int32));
        }
    }

    /**
     * The possible successor answers a {@link LeaderOffer}.
     *
     * <p>An offered group that is in neither set may be offered again at once. A host that is closing does not answer.
     *
     * @param number the offer's number
     * @param leaderCount how many groups the sender leads or has accepted
     * @param accepted the groups that the receiver should transfer to the sender
     * @param declined the groups that the sender cannot lead now
     */
    record LeaderAnswer(long number, int leaderCount, Set<Long> accepted,
            Set<Long> declined) implements PeerMessage {

        public LeaderAnswer {
            accepted = Set.copyOf(accepted);
            declined = Set.copyOf(declined);
        }

        @Override
        public void write(FieldWriter out) {
            out.int64(number).int32(leaderCount).set(accepted, out::int64).set(declined,
                    out::int64);
        }

        private static LeaderAnswer read(FieldReader in) {
            return new LeaderAnswer(in.int64(), in.int32(),
                    in.set(LeaderOffer.GROUPS_MAX, in::int64),
                    in.set(LeaderOffer.GROUPS_MAX, in::int64));
        }
    }

    /**
     * An application sends its own request to a peer, with {@code RaftHost.ask}.
     *
     * @param number the sender's number for this question
     * @param body the application's bytes, which the library never reads; at most {@link #BODY_BYTES_MAX}
     */
    record Question(long number, Bytes body) implements PeerMessage {
        /** The room in a note after the tag and the number. */
        public static final int BODY_BYTES_MAX = Network.NOTE_BYTES_MAX - 1 - Long.BYTES;

        @Override
        public void write(FieldWriter out) {
            out.int64(number).bytes(body);
        }

        private static Question read(FieldReader in) {
            return new Question(in.int64(), in.rest());
        }
    }

    /**
     * A peer responds to the request with the same {@code number}.
     *
     * <p>Its body has the same limit as that of a {@link Question}.
     */
    record Answer(long number, Bytes body) implements PeerMessage {
        @Override
        public void write(FieldWriter out) {
            out.int64(number).bytes(body);
        }

        private static Answer read(FieldReader in) {
            return new Answer(in.int64(), in.rest());
        }
    }

    /**
     * A member asks the others for a checksum of their state, to detect divergence.
     *
     * <p>The {@link Answer} has the checksum after {@code index} in 64 bits, or is empty. Index 0 asks about the group's initial state. The
     * answer then has 64 bits of that state's SHA-256, and the group's range of terms, because a destroyed group and its replacement can
     * have the same ID.
     */
    record ChecksumWanted(long number, long group, long index,
            int programVersion) implements PeerMessage {
        @Override
        public void write(FieldWriter out) {
            out.int64(number).int64(group).int64(index).int32(programVersion);
        }
    }

    /**
     * A surviving member planning a disaster recovery asks where each peer's log ends.
     *
     * <p>The {@link Answer} is empty if the receiver does not run the group. Otherwise it has the ID of the last entry, whether the
     * receiver was removed while the sender was a member, its commit index, whether it has lost data, and its {@link HistoryId}.
     */
    record LogEndWanted(long number, long group) implements PeerMessage {
        @Override
        public void write(FieldWriter out) {
            out.int64(number).int64(group);
        }
    }

    /**
     * A host asks all known hosts whether a group has ever run, before an operator declares it new.
     *
     * <p>The {@link Answer} has a {@link GroupHistory}, or is empty if that host is silent.
     *
     * @param route empty if the receiver answers; otherwise it relays the question along these hosts, and the last one answers
     */
    record HistoryWanted(long number, long group, int generation,
            List<Long> route) implements PeerMessage {
        public HistoryWanted {
            route = List.copyOf(route);
        }

        @Override
        public void write(FieldWriter out) {
            out.int64(number).int64(group).int32(generation).list(route, out::int64);
        }
    }

    /**
     * A host tells a group's waiting initial members that an operator has declared the group new.
     *
     * <p>The message is for the receiver's {@code run}, and for the group whose log begins after {@code first}. The {@link Answer} is empty
     * if the receiver has restarted, or does not run the group.
     */
    record DeclaredNew(long number, long group, EntryId first, Run run) implements PeerMessage {
        @Override
        public void write(FieldWriter out) {
            run.write(out.int64(number).int64(group).entryId(first));
        }
    }

    /**
     * A follower forwards a membership change to the leader.
     *
     * <p>It never repeats the message. A receiver that does not lead refuses it. The {@link Answer} has a {@link ChangeAnswer}.
     */
    record ChangeWanted(long number, long group, ChangeRequest change) implements PeerMessage {
        @Override
        public void write(FieldWriter out) {
            change.write(out.int64(number).int64(group));
        }
    }

    /**
     * A host announces a disaster recovery, so that the group's old members stop.
     *
     * <p>The sender need not have that group. It repeats the message until the peer confirms it, and whenever a peer asks about the group,
     * or runs another generation of it.
     *
     * @param term a term of the highest recovered generation
     * @param lineage all recoveries that the sender knows
     */
    record Superseded(long group, long term, Lineage lineage) implements PeerMessage {
        @Override
        public void write(FieldWriter out) {
            lineage.write(out.int64(group).int64(term));
        }

        private static Superseded read(FieldReader in) {
            return new Superseded(in.int64(), in.int64(), Lineage.read(in));
        }
    }

    /** A peer acknowledges {@link Superseded}, and lists the recoveries known to its current process ({@code run}). */
    record LineageKnown(Run run, long group, Lineage lineage) implements PeerMessage {
        @Override
        public void write(FieldWriter out) {
            run.write(out);
            lineage.write(out.int64(group));
        }
    }
}
