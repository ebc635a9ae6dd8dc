// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.hosts;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.QueryResult;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One start of a {@link SimGroup} on a machine.
 *
 * @param sum reads the state
 * @param failure completes if an exception stops the member
 */
public record SimMember(Machine machine, SimGroup group, History history,
        RaftNode<Journal.Sum> node, Supplier<Journal.Sum> sum,
        CompletableFuture<Throwable> failure) {

    public RaftStatus status() {
        return node.status();
    }

    public List<String> problems() {
        return node.details().problems().stream().map(GroupProblem::kind).toList();
    }

    /** Proposes the group's next command, and checks the result. */
    public void write() {
        CompletableFuture<?> _ = write(group.nextCommand());
    }

    /** Proposes {@code command}, and checks the result. The future tells whether the group has acknowledged the command. */
    public CompletableFuture<Boolean> write(Bytes command) {
        long countMin = history.seen().count() + 1;
        CompletableFuture<Boolean> acknowledged = new CompletableFuture<>();
        machine.bed().check(node.propose(command), result -> {
            if (result instanceof ProposalResult.Applied<Journal.Sum> applied) {
                history.acknowledged(applied.id());
                history.returned("a write on " + machine, countMin, applied.result());
            }
            acknowledged.complete(result instanceof ProposalResult.Applied);
        });
        return acknowledged;
    }

    /** Begins a linearizable read, and checks its result. */
    public void read() {
        long countMin = history.seen().count();
        machine.bed().check(node.<Journal.Sum>read(Consistency.LINEARIZABLE, sum), result -> {
            if (result instanceof QueryResult.Answered<Journal.Sum> answered) {
                history.returned("a read on " + machine, countMin, answered.value());
            }
        });
    }
}
