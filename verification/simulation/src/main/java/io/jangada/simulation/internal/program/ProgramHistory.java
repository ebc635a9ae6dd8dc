// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.program;

import static java.util.Objects.requireNonNull;

import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.RecoveryPlan;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.simulation.internal.kit.BrokenPromise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Checks that a {@link ProgramRun} loses or doubles no acknowledged command, except those that a recovery has reported. */
final class ProgramHistory {
    private record Applied(EntryId id, int position) {}

    private final Map<String, Applied> applied = new HashMap<>();
    private final Set<String> acknowledged = new TreeSet<>();
    private final Set<String> refused = new TreeSet<>();
    private final List<RecoveryPlan> recoveries = new ArrayList<>();

    /** Returns the line of a {@link Ledger} for a command, which is also its result. */
    String applied(String command, EntryId id, int position) {
        String line = command + "@" + id;
        Applied first = applied.putIfAbsent(line, new Applied(id, position));
        if (first != null && first.position() != position) {
            throw new BrokenPromise("the log alone decides", line + " follows " + position
                    + " commands, but has followed " + first.position());
        }
        return line;
    }

    void acknowledged(String command, String result) {
        if (!result.startsWith(command + "@")) {
            throw new BrokenPromise("a call gets its own result", command + " gets " + result);
        }
        acknowledged.add(result);
    }

    void refused(String command) {
        refused.add(command);
    }

    void recovered(RecoveryPlan plan) {
        recoveries.add(plan);
    }

    /** Checks the lines of a member that is up to date. */
    void check(long member, List<String> lines) {
        Set<String> commands = new HashSet<>();
        for (String line : lines) {
            if (!commands.add(line.substring(0, line.indexOf('@')))) {
                throw new BrokenPromise("no command is doubled",
                        "member " + member + " repeats " + line);
            }
        }
        // A recovery in place may revive an entry that a lost leader had overruled.
        if (recoveries.isEmpty() && refused.stream().anyMatch(commands::contains)) {
            throw new BrokenPromise("a refused call is never applied", "member " + member + " has "
                    + refused.stream().filter(commands::contains).toList());
        }
        Set<String> kept = Set.copyOf(lines);
        for (String line : acknowledged) {
            EntryId id = requireNonNull(applied.get(line)).id();
            boolean isReported = recoveries.stream().anyMatch(
                    plan -> Generations.of(plan.last().term()) == Generations.of(id.term())
                            && !plan.keeps(id));
            if (kept.contains(line) == isReported) {
                throw new BrokenPromise("a group loses exactly what a recovery reports",
                        "member " + member + (isReported ? " has " : " lacks ") + line + " after "
                                + recoveries);
            }
        }
    }
}
