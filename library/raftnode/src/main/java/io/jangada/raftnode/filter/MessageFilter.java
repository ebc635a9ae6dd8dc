// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.filter;

import io.jangada.raft.confchange.ConfChangeCodec;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.Entry;
import io.jangada.raft.model.EntryId;
import io.jangada.raft.model.EntryType;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.filter.Situation.Fact;
import io.jangada.raftnode.filter.Verdict.Drop;
import io.jangada.raftnode.filter.Verdict.Pass;
import io.jangada.raftnode.filter.Verdict.Rewrite;
import io.jangada.raftnode.protocol.internal.Envelope;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.repair.PeerLog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a peer's Raft message counts. The rules run in three stages, and the first rule that applies gives the {@link Reason}:
 *
 * <ol>
 * <li>Does the message belong to this generation of the group?
 * <li>May this member listen to the sender?
 * <li>May the core get this content?
 * </ol>
 *
 * <p>The verdict depends only on the arguments, and nothing changes here. {@code MessageGate} collects the facts, and acts on the verdict.
 */
public final class MessageFilter {
    private MessageFilter() {}

    /** Decides about a message as it came from the network. */
    public static Verdict decide(Message sent, Situation now) {
        Message message = now.terms().ownPart(sent);
        if (message == null) {
            return new Drop(Reason.OTHER_GENERATION);
        }
        Reason distrust = distrust(message, now);
        if (distrust != null) {
            return new Drop(distrust);
        }
        return counts(message, now) ? checkContent(message, now) : discount(message);
    }

    /**
     * Decides about the offer of a snapshot.
     *
     * @param isWellAddressed whether the snapshot is for this member, and comes from the leader that {@code header} names
     */
    public static Verdict decideSnapshot(Message.InstallSnapshot header, boolean isWellAddressed,
            Situation now) {
        if (now.has(Fact.STOPPED)) {
            return new Drop(Reason.STOPPED);
        }
        if (!isWellAddressed) {
            return new Drop(Reason.MISADDRESSED);
        }
        if (now.has(Fact.SENDER_REFUSED)) {
            return new Drop(Reason.REFUSED_RUN);
        }
        if (now.has(Fact.ON_ITS_OWN) || now.has(Fact.SENDER_OF_OTHER_HISTORY)) {
            return new Drop(Reason.OTHER_HISTORY);
        }
        if (now.terms().ownPart(header) == null) {
            return new Drop(Reason.OTHER_GENERATION);
        }
        return now.has(Fact.SENDER_HISTORY_UNPROVEN) || mayRevealOtherHistory(now)
                ? new Drop(Reason.UNPROVEN_HISTORY)
                : new Pass(header);
    }

    /** Whether only a leader sends {@code message}. */
    public static boolean isFromLeader(Message message) {
        return message instanceof Message.Heartbeat || message instanceof Message.AppendRequest;
    }

    /* Returns null if this member may listen to the sender. */
    private static @Nullable Reason distrust(Message message, Situation now) {
        boolean isVote = message instanceof Message.VoteRequest
                || message instanceof Message.VoteResponse;
        boolean isPreVote = message instanceof Message.PreVoteRequest
                || message instanceof Message.PreVoteResponse;
        boolean isForwarded = message instanceof Message.ReadIndexRequest
                || message instanceof Message.Propose;
        boolean leadsOrCampaigns = isFromLeader(message) || message instanceof Message.VoteRequest;
        if (now.has(Fact.SENDER_OF_OTHER_HISTORY)
                || (now.has(Fact.ON_ITS_OWN) && leadsOrCampaigns)) {
            return Reason.OTHER_HISTORY;
        }
        if (now.has(Fact.SENDER_REFUSED)) {
            return Reason.REFUSED_RUN;
        }
        if (now.has(Fact.ON_ITS_OWN) && isForwarded && now.members().lacks(message.from())) {
            return Reason.NOT_A_MEMBER;
        }
        if ((leadsOrCampaigns && now.has(Fact.SENDER_HISTORY_UNPROVEN))
                || (isFromLeader(message) && mayRevealOtherHistory(now))) {
            return Reason.UNPROVEN_HISTORY;
        }
        // A member without data must learn its leader's generation. It has nothing that a new term could change.
        if (now.has(Fact.KEEPS_DATA)
                || (now.has(Fact.HAS_OLD_LOG) && message instanceof Message.AppendRequest)) {
            return Reason.AWAITS_REPAIR;
        }
        if ((isVote || isPreVote) && now.has(Fact.LIST_DISPUTED)) {
            return Reason.OTHER_MEMBER_LIST;
        }
        return isVote && !now.has(Fact.SENDER_ANSWERED) ? Reason.NOT_CHECKED : null;
    }

    /* The state may be the only copy of another history, so the sender's entries must neither extend nor replace it. */
    private static boolean mayRevealOtherHistory(Situation now) {
        return now.has(Fact.SENDER_MAY_PROVE_LOSS) && Generations.isPastStart(now.last());
    }

    /* Only responses can fail to count (docs/spec/Binding.tla). */
    private static boolean counts(Message message, Situation now) {
        PeerLog log = now.senderLog();
        return switch (message) {
            case Message.AppendResponse _ -> log.follows(now.members());
            case Message.HeartbeatResponse _ -> log.follows(now.members());
            case Message.AppendReject _ -> log.follows(now.members());
            case Message.VoteResponse vote when vote.granted() -> log.isBound(now.members());
            case Message.PreVoteResponse vote when vote.granted() -> !log.isReplaced();
            default -> true;
        };
    }

    /* A refusal still tells the candidate what is committed, such as the repair that it has missed. */
    private static Verdict discount(Message message) {
        return message instanceof Message.VoteResponse vote
                ? new Rewrite(new Message.VoteResponse(vote.from(), vote.to(), vote.term(), false,
                        vote.committed()), Reason.UNPROVEN_LOG)
                : new Drop(Reason.UNPROVEN_LOG);
    }

    private static Verdict checkContent(Message message, Situation now) {
        return switch (message) {
            case Message.AppendRequest append -> checkAppend(append, now);
            case Message.Heartbeat beat -> checkCommit(beat, now);
            case Message.Propose proposed -> checkProposal(proposed, now);
            case Message.InstallSnapshot _ -> new Drop(Reason.NO_SNAPSHOT_FILE);
            default -> new Pass(message);
        };
    }

    private static Verdict checkAppend(Message.AppendRequest append, Situation now) {
        if (now.has(Fact.AWAITS_SNAPSHOT)) {
            // After a crash, entries behind the snapshot's mark could seem to continue the old state.
            return new Rewrite(new Message.AppendRequest(append.from(), append.to(), append.term(),
                    append.previous(), List.of(), append.commit()), Reason.NEEDS_SNAPSHOT);
        }
        if (now.has(Fact.BACKLOGGED) && !append.entries().isEmpty()) {
            return new Drop(Reason.BACKLOG);
        }
        EntryId previous = append.previous();
        // The log begins there, and has no committed entry. It may have those of its own time as a leader.
        boolean isUnprovenStart = !Generations.isPastStart(previous) && previous.index() > 0
                && previous.index() == now.commit();
        return isUnprovenStart && !now.has(Fact.LIST_CONFIRMED)
                ? checkFirstEntries(append, now)
                : new Pass(append);
    }

    /* Such a log has its members from the configuration, and its first index matches the leader's anyway (docs/spec/FirstEntries.tla). */
    private static Verdict checkFirstEntries(Message.AppendRequest append, Situation now) {
        if (now.has(Fact.SENDER_DENIES_LIST)) {
            // The core refuses this, since no leader has the first term. The leader has no earlier entry to try, and sends a snapshot.
            return new Rewrite(new Message.AppendRequest(append.from(), append.to(), append.term(),
                    new EntryId(append.term(), append.previous().index()), List.of(),
                    append.commit()), Reason.NEEDS_SNAPSHOT);
        }
        return now.has(Fact.SENDER_ANSWERED) && now.has(Fact.SENDER_CONFIRMS_LIST)
                ? new Pass(append)
                : new Drop(Reason.UNCHECKED_MEMBER_LIST);
    }

    /* Only a log that ends in the leader's term is surely a prefix of the leader's. Any other log learns the index from an append. */
    private static Verdict checkCommit(Message.Heartbeat beat, Situation now) {
        return beat.commit() == 0 || now.last().term() == beat.term()
                ? new Pass(beat)
                : new Rewrite(new Message.Heartbeat(beat.from(), beat.to(), beat.term(), 0,
                        beat.readPosition()), Reason.UNPROVEN_COMMIT);
    }

    private static Verdict checkProposal(Message.Propose proposed, Situation now) {
        for (int i = 0; i < proposed.entries().size(); i++) {
            if (!hasKnownFormat(proposed.entries().get(i))) {
                return new Drop(Reason.UNKNOWN_FORMAT);
            }
        }
        if (!now.has(Fact.REFUSES_COMMANDS)) {
            return new Pass(proposed);
        }
        List<Entry> changes = proposed.entries().stream()
                .filter(entry -> entry.type() != EntryType.NORMAL).toList();
        return changes.isEmpty()
                ? new Drop(Reason.DISK_FULL)
                : new Rewrite(new Message.Propose(proposed.from(), proposed.to(), changes),
                        Reason.DISK_FULL);
    }

    private static boolean hasKnownFormat(Entry entry) {
        Bytes sealed = entry.type() == EntryType.NORMAL
                ? entry.data()
                : ConfChangeCodec.decode(entry.type(), entry.data()).map(ConfChange::context)
                        .orElse(Bytes.EMPTY); // The core drops changes that it cannot read.
        return sealed.isEmpty() || Envelope.isSealed(sealed);
    }
}
