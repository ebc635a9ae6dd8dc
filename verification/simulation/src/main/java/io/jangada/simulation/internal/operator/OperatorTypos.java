// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.operator;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftNode;
import io.jangada.simulation.internal.hosts.Journal;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.seed.Chance;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * The wrong addresses that the {@link Operator} types, and the check that they harm no other group.
 *
 * @param bystander a group on all hosts, which never gets a wrong address
 */
record OperatorTypos(OperatedCluster cluster, Chance chance, OperatedGroup bystander) {

    /** In this time, sound hosts find each other, also after a move. */
    private static final Duration FOUND = Duration.ofSeconds(5);
    /** Too short for a host to fall back on its hints. */
    private static final Duration AT_ONCE = Duration.ofMillis(500);

    /** The argument for a call that the operator repeats until it is done. */
    Member maybeWrong(OperatedHost host) {
        return cluster.sim.links.locates() && chance.once(4) ? wrong(host) : host.member();
    }

    /** The address of another host, or of none. */
    private Member wrong(OperatedHost host) {
        OperatedHost other = chance.oneOf(cluster.hosts());
        return other == host || chance.once(2)
                ? nowhere(host)
                : new Member(host.id, other.member().addresses());
    }

    private Member nowhere(OperatedHost host) {
        return Member.of(host.id, "typo:" + chance.between(1, 9));
    }

    /** Gives {@code group} a wrong address for one of the {@code sound} hosts, in a call and in a configuration. That host may be down. */
    void mistype(OperatedGroup group, List<OperatedHost> sound) throws IOException {
        OperatedHost victim = chance.oneOf(sound);
        OperatedHost caller = chance.oneOf(sound);
        Member wrong = wrong(victim);
        cluster.bed.time.runFor(FOUND);
        checkKnown(victim, sound, "a host is found at its address");
        cluster.bed.tell(group + " gets the wrong " + wrong + " on host " + caller.id);
        if (victim != caller && chance.once(2)) {
            victim.suffer(OperatedHost.State.DOWN);
        }
        caller.node(group).ifPresent(node -> call(node, wrong, victim.works()));
        group.mistyped.put(victim.id, nowhere(victim)); // A new group's configuration refuses two equal addresses.
        if (chance.once(2)) {
            caller.suffer(OperatedHost.State.DOWN);
            caller.repair();
        }
        victim.repair();
        group.mistyped.clear();
        cluster.bed.time.runFor(AT_ONCE);
        checkKnown(victim, sound, "a wrong address harms no other group");
    }

    /* For a member that is down, an update announces an address. */
    private void call(RaftNode<Journal.Sum> node, Member wrong, boolean isUp) {
        boolean updates = chance.once(2);
        ChangeResult result = cluster.bed.result(updates
                ? node.membership().update(wrong, Bytes.EMPTY)
                : node.membership().addLearner(wrong), "a call with " + wrong);
        if (result instanceof ChangeResult.Done && (isUp || !updates)) {
            throw new BrokenPromise("a wrong address is no success",
                    wrong + " on host " + node.status().memberId());
        }
    }

    private void checkKnown(OperatedHost victim, List<OperatedHost> hosts, String promise) {
        for (OperatedHost host : hosts) {
            List<Member> members = host.node(bystander).orElseThrow().members();
            if (!host.reaches(victim) || !members.contains(victim.member())) {
                throw new BrokenPromise(promise, "host " + host.id + " has lost " + victim.member()
                        + ", and has " + members + " in " + bystander);
            }
        }
    }
}
