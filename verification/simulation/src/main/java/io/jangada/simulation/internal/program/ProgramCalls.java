// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.program;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.Session;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.SessionCall;
import io.jangada.raftnode.SessionOpening;
import io.jangada.raftnode.SessionResult;
import io.jangada.simulation.internal.kit.BrokenPromise;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The clients of a {@link ProgramRun}. They wait for no result, and repeat open calls through any host. */
final class ProgramCalls {
    private static final int SESSIONS_MAX = 6;
    private static final int OPEN_MAX = 20;

    private record Open(String command, SessionCall<String> call) {}

    private final ProgramRun run;
    private final List<Session<String>> sessions = new ArrayList<>();
    private final List<Open> open = new ArrayList<>();
    private int count;

    ProgramCalls(ProgramRun run) {
        this.run = run;
    }

    /** Sends one command through {@code host}. */
    void send(ProgramHost host) {
        int version = run.chance.between(1, host.version());
        String command = version + "-" + ++count;
        RaftNode<SessionAnswer<String>> node = host.sessions().orElse(null);
        if (node == null || run.chance.once(5)) {
            propose(host, command, version);
        } else if (run.chance.once(4)) {
            callOnce(node, command, version);
        } else if (sessions.isEmpty() || run.chance.once(5)) {
            openSession(node);
        } else if (open.size() >= OPEN_MAX || (!open.isEmpty() && run.chance.once(3))) {
            attempt(run.chance.oneOf(open), node);
        } else {
            open.add(new Open(command,
                    run.chance.oneOf(sessions).call(Bytes.utf8(command), version)));
            attempt(open.getLast(), node);
        }
    }

    private void propose(ProgramHost host, String command, int version) {
        Bytes bytes = Bytes.utf8(command);
        long term = run.chance.once(3) ? host.node().status().term() : 0;
        run.bed.check(term == 0
                ? host.node().propose(bytes, version)
                : host.node().proposeAsLeader(bytes, term, version), result -> {
                    if (result instanceof ProposalResult.Applied<?> applied) {
                        if (term != 0 && applied.id().term() != term) {
                            throw new BrokenPromise("a bound proposal keeps its term", command
                                    + " of term " + term + " is applied as " + applied.id());
                        }
                        run.history.acknowledged(command, String.valueOf(
                                applied.result() instanceof SessionAnswer.Answered<?> answered
                                        ? answered.result()
                                        : applied.result()));
                    }
                });
    }

    private void callOnce(RaftNode<SessionAnswer<String>> node, String command, int version) {
        Duration within = run.chance.span(Duration.ofMillis(1), Duration.ofSeconds(15));
        run.bed.check(Session.callOnce(node, Bytes.utf8(command), version, within), result -> {
            if (result instanceof ProposalResult.Applied<String> applied) {
                run.history.acknowledged(command, applied.result());
            } else if (result instanceof ProposalResult.Refused) {
                run.history.refused(command);
            }
        });
    }

    private void openSession(RaftNode<SessionAnswer<String>> node) {
        run.bed.check(
                Session.open(node, () -> Instant.EPOCH.plusNanos(run.time.clock().wallNanos())),
                opening -> {
                    if (opening instanceof SessionOpening.Opened<String>(Session<String> session)) {
                        sessions.add(session);
                        sessions.subList(0, Math.max(0, sessions.size() - SESSIONS_MAX)).clear();
                    }
                });
    }

    private void attempt(Open call, RaftNode<SessionAnswer<String>> node) {
        run.bed.check(call.call().propose(node), result -> {
            if (result instanceof SessionResult.Applied<String>(String line)) {
                run.history.acknowledged(call.command(), line);
                open.remove(call);
            } else if (result instanceof SessionResult.Expired) {
                open.remove(call);
            }
        });
    }
}
