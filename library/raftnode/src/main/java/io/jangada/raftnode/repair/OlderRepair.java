// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.LocalEvent;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.protocol.internal.Binding;
import io.jangada.raftnode.protocol.internal.RepairEntries;
import io.jangada.raftnode.protocol.internal.Report;
import io.jangada.raftnode.state.Bindings;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.GroupEffect;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The repair of the releases up to 0.5.0 (docs/spec/Recovery.tla). A leader follows it while a member runs such a release, because that
 * member may lead next. It differs from {@link Rejoin} in three ways:
 *
 * <ul>
 * <li>No entry binds a log. The promotion carries the token, and so ends the loss.
 * <li>The member stores that it was a voter, before its demotion.
 * <li>A snapshot has no token. If the member still reports its loss after 5 s, the leader repeats the token.
 * </ul>
 *
 * <p>Belongs to the node loop.
 */
public final class OlderRepair {
    private static final long REPEAT_NANOS = Duration.ofSeconds(5).toNanos();

    private final Group group;
    private final Consumer<GroupEffect> effects;
    private final Bindings bindings;
    private final PromiseLedger ledger;
    /** By member, the loss that it last reported as a learner, or after its promotion. */
    private final Map<Long, Waiting> waiting = new HashMap<>();

    private record Waiting(long token, long sinceNanos) {}

    public OlderRepair(Group group, Consumer<GroupEffect> effects, Bindings bindings,
            PromiseLedger ledger) {
        this.group = group;
        this.effects = effects;
        this.bindings = bindings;
        this.ledger = ledger;
    }

    /** Whether a member is known to run an earlier release. */
    boolean isNeeded() {
        return group.members().stream().anyMatch(ledger::lacksBindings);
    }

    /** Whether this leader must tell {@code peer} to store that it is a voter. After a binding, that only serves a rollback. */
    boolean mustTellRole(long peer, Report.Loss loss) {
        return !loss.wasVoter() && group.leads()
                && (isVoter(peer) ? isNeeded() : bindings.of(peer).owesVote());
    }

    /**
     * Whether a member has applied its binding {@code told} under an earlier release: its state was beyond that entry at its start, and the
     * disk had not {@code stored} it. That release may have repaired the member again without a trace, so the binding proves no loss.
     */
    static boolean hasPassed(Binding told, Binding stored, long startIndex) {
        return stored.logId() < told.logId() && told.logId() <= startIndex;
    }

    /**
     * Whether a peer keeps the binding {@code told}, although it has committed the entry that has cleared it. An earlier release has then
     * applied that entry there. The older repair is safe although any log counts, so the member may take the ID that the peer expects.
     *
     * @param own the last binding that the member knows of itself
     */
    static boolean hasMissedClearing(Binding told, EntryId peerLog, Binding own) {
        return own.isCleared() && told.at().compareTo(own.at()) < 0
                && peerLog.index() >= own.at().index();
    }

    /** Stores what a leader has told this member about its role, in a group with a loss. */
    static void storeRole(MemberFile file, long group) {
        file.add(group);
        file.update(record -> record.losses.replace(group, true), () -> {});
    }

    /** Handles a loss that {@code peer} reports. Returns whether its demotion is due, which also clears its binding. */
    boolean receiveLoss(long peer, Report.Loss loss) {
        Binding binding = bindings.of(peer);
        boolean isOpen = binding.token() != loss.token();
        if (isOpen && (isVoter(peer) || binding.logId() != 0)) {
            return loss.wasVoter() || !isVoter(peer);
        }
        Waiting before = waiting.get(peer);
        if (before == null || before.token() != loss.token()) {
            waiting.put(peer, new Waiting(loss.token(), group.nanos()));
            if (isOpen) {
                effects.accept(new GroupEffect.StepCore(new LocalEvent.PeerForgot(peer)));
            }
        }
        return false;
    }

    /** The change that is due once {@code peer} has caught up. */
    Optional<ConfChange> endOfLoss(long peer) {
        Waiting known = waiting.get(peer);
        Report.Loss loss = ledger.lastReport(peer, group.id()).loss();
        if (known == null || loss == null || loss.token() != known.token() || !isNeeded()) {
            waiting.remove(peer);
            return Optional.empty();
        }
        Binding binding = bindings.of(peer);
        ConfChangeType type;
        if (binding.token() == loss.token()) {
            if (!ledger.lacksBindings(peer) || group.nanos() - known.sinceNanos() < REPEAT_NANOS) {
                return Optional.empty();
            }
            type = ConfChangeType.UPDATE_NODE;
        } else {
            // As the second of two voters, the peer must vote in each election. So it ends its loss first, and Rejoin promotes it.
            type = (loss.wasVoter() || binding.owesVote())
                    && group.status().confState().voters().size() > 1
                            ? ConfChangeType.ADD_NODE
                            : ConfChangeType.ADD_LEARNER_NODE;
        }
        return Optional.of(RepairEntries.endOfLoss(type, peer, loss.token()));
    }

    /** Starts the wait before the token is repeated. */
    void proposed(long peer) {
        waiting.computeIfPresent(peer, (id, known) -> new Waiting(known.token(), group.nanos()));
    }

    void leaderChanged() {
        waiting.clear();
    }

    boolean isIdle() {
        return waiting.isEmpty() || waiting.keySet().stream().noneMatch(
                peer -> group.health().runsGroup(peer) && group.members().contains(peer));
    }

    private boolean isVoter(long peer) {
        return group.status().confState().voters().contains(peer);
    }
}
