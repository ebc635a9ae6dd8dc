// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.filter;

import io.jangada.raft.BasicStatus;
import io.jangada.raft.model.Message;
import io.jangada.raftnode.filter.Situation.Fact;
import io.jangada.raftnode.gossip.LossDetection;
import io.jangada.raftnode.repair.FirstEntries;
import io.jangada.raftnode.repair.PromiseLedger;
import io.jangada.raftnode.repair.RepairStep;
import io.jangada.raftnode.repair.ReportedGroup;
import io.jangada.raftnode.repair.VotingRight;
import io.jangada.raftnode.state.GroupStatus;
import io.jangada.raftnode.storage.WalWriter;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Supplier;

/** Collects the facts that the {@link MessageFilter} needs. Any thread. */
public record Situations(ReportedGroup own, Supplier<BasicStatus> coreStatus, LossDetection losses,
        PromiseLedger ledger, WalWriter writer) {

    /** The entries of all groups that may wait for the disk. One group stays below this, if its leader has the same heap. */
    private static final long WAITING_BYTES_MAX = Math.min(256L << 20,
            Runtime.getRuntime().maxMemory() / 8);

    Situation of(long sender, Message sent, GroupStatus status) {
        VotingRight right = own.votingRight();
        FirstEntries list = own.firstEntries();
        RepairStep step = right.step();
        BasicStatus core = coreStatus.get();
        Set<Fact> facts = EnumSet.noneOf(Fact.class);
        maybeAdd(facts, Fact.STOPPED, own.group().isStopped());
        maybeAdd(facts, Fact.ON_ITS_OWN, right.isOnItsOwn());
        maybeAdd(facts, Fact.HAS_OLD_LOG, step.hasOldLog());
        maybeAdd(facts, Fact.KEEPS_DATA, step.hasOldLog() && right.hasData(core.last()));
        maybeAdd(facts, Fact.AWAITS_SNAPSHOT, step == RepairStep.AWAITS_SNAPSHOT);
        maybeAdd(facts, Fact.LIST_CONFIRMED, list.isConfirmed());
        maybeAdd(facts, Fact.BACKLOGGED, writer.waitingBytes() > WAITING_BYTES_MAX);
        maybeAdd(facts, Fact.REFUSES_COMMANDS, own.group().leads() && status.refusal().isPresent());
        maybeAdd(facts, Fact.SENDER_REFUSED, ledger.isRefused(sender));
        maybeAdd(facts, Fact.SENDER_OF_OTHER_HISTORY, own.otherHistories().includes(sender));
        maybeAdd(facts, Fact.SENDER_HISTORY_UNPROVEN,
                !own.otherHistories().mayFollow(sender, sent));
        maybeAdd(facts, Fact.SENDER_MAY_PROVE_LOSS, losses.mayProveLoss(sender));
        maybeAdd(facts, Fact.SENDER_ANSWERED, right.hasAnswerOf(sender));
        maybeAdd(facts, Fact.SENDER_CONFIRMS_LIST, list.isConfirmedBy(sender));
        maybeAdd(facts, Fact.SENDER_DENIES_LIST, list.isDeniedBy(sender));
        maybeAdd(facts, Fact.LIST_DISPUTED, list.isListDisputed(sender));
        return new Situation(own.fence().terms(), status.membership(), core.last(),
                core.hardState().commit(), ledger.log(sender, own), facts);
    }

    private static void maybeAdd(Set<Fact> facts, Fact fact, boolean holds) {
        if (holds) {
            facts.add(fact);
        }
    }
}
