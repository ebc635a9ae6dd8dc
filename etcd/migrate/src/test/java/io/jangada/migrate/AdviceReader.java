// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import io.grpc.Deadline;
import io.jangada.harness.Polling;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.reader.Calls;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Runs a switch, and then does what the commands print. Where they offer a choice, it knows which cluster has lost writes. */
final class AdviceReader {
    private static final Pattern COMMAND = Pattern
            .compile("\"jangada migrate ([^\"]+?) --endpoints (\\S+) ");

    private final ErringOperator operator;
    private final OneMember best;
    private OneMember source;
    private String words = "switch";
    private @Nullable MoveCommand follower;
    private boolean hasSwapped;

    AdviceReader(ErringOperator operator, OneMember source, OneMember best) {
        this.operator = operator;
        this.source = source;
        this.best = best;
    }

    /** Returns the cluster that the clients use in the end. */
    OneMember run() {
        for (Deadline end = Calls.deadline(Polling.PATIENCE); !end.isExpired();) {
            MoveCommand last = operator.run(words, source);
            words = "switch";
            if (last.hasSucceeded() && last.says("keep the source's data")
                    && !operator.writes.areAllAt(last.target) && operator.writes.areAllAt(source)) {
                source = last.target;
            } else if (last.hasSucceeded()) {
                return last.says("the source is open for writes") ? last.source : last.target;
            } else if (last.lastLine().contains("Otherwise")
                    && last.lastLine().contains("swapped")) {
                if (hasSwapped) {
                    return best; // The advice is to leave these two apart.
                }
                hasSwapped = true;
                source = last.target;
            } else {
                obey(last);
            }
        }
        throw new AssertionError("the advice leads nowhere");
    }

    private void obey(MoveCommand failed) {
        String advice = failed.lastLine();
        if (advice.contains("restore a snapshot of the source")
                && (failed.source.equals(best) || !advice.contains("--force"))) {
            operator.restoreFromTheOther(failed.target);
        }
        List<MatchResult> commands = COMMAND.matcher(advice).results().toList();
        for (MatchResult command : commands) {
            OneMember from = command.group(2).equals(best.endpoint()) ? best : operator.other(best);
            if (command.group(1).contains("--trust")
                    && !operator.writes.at(from).containsAll(operator.writes.at(failed.target))) {
                continue;
            }
            if (command.group(1).startsWith("follow")) {
                source = from;
                follower = operator.follow(command.group(1), from, Integer.MAX_VALUE);
                return;
            } else if (!command.group(1).endsWith("--force") || !from.equals(best)) {
                source = from;
                words = command.group(1);
                return;
            }
        }
        if (commands.isEmpty()) {
            keepFollowing();
        }
    }

    private void keepFollowing() {
        MoveCommand last = follower;
        if (last == null || !last.source.equals(source) || last.hasSucceeded()) {
            follower = operator.follow("follow", source, Integer.MAX_VALUE);
        } else if (!last.isRunning()) {
            follower = null;
            obey(last);
        }
    }
}
