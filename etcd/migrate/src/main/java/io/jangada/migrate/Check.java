// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Changes;
import io.jangada.toolclient.reader.Changes.Revision;
import io.jangada.toolclient.reader.Side;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Says what would stand in the way of a move. It changes no data. */
public final class Check {
    /** A target must be this much faster than the source, to catch up after a fill or a failure. */
    private static final double SPEED_FACTOR = 2;
    private static final double QUOTA_SHARE_MAX = 0.8;
    private static final int TRIAL_VALUE_BYTES_MAX = 1 << 20;

    private final Move move;
    private boolean hasProblems;

    /** Prepares the check, without a call to either cluster. */
    public Check(Move move) {
        this.move = move;
    }

    /** Prints one line for each subject, and returns whether the move can begin. */
    public boolean run(Duration sample) {
        examine("access", () -> {
            for (Side side : List.of(move.source(), move.target())) {
                side.connect();
                side.userNames();
                side.splitWarnings().forEach(
                        line -> say("warning", "access", line.replaceFirst("^warning: ", "")));
                side.silentEndpoints()
                        .forEach(one -> say("warning", "access",
                                "no voting member of the " + side.name() + " responds at " + one
                                        + "; check that endpoint"));
            }
            ok("access", "both clusters respond, and this command has root permissions on both");
        });
        if (!hasProblems) {
            examine("version", () -> {
                move.checkPrograms();
                ok("version", "from " + move.source().product() + " to " + move.target().product());
            });
        }
        if (!hasProblems) {
            move.histories().beThorough();
            examine("history", () -> examineAll(Look.again(move).proved(), sample));
        }
        return !hasProblems;
    }

    private void examineAll(Look look, Duration sample) {
        boolean mayFollow = look.state().ofFollow == Action.FOLLOW;
        ok("source", Look.describe(move.source(), look.ofSource()));
        ok("target", Look.describe(move.target(), look.ofTarget()));
        say(mayFollow ? "ok" : "problem", "state",
                look.state().words() + ". " + look.state().meaning);
        if (mayFollow) {
            ok("history",
                    "the target is at revision " + look.target().revision()
                            + " of "
                            + look.source().revision());
        } else {
            say("problem", look.state() == State.OWN_USERS ? "users" : "history", look.reason());
        }
        examine("size", this::size);
        alarms(look);
        new StrandedClients(move).ofVersion2().ifPresent(fact -> say("warning", "api", fact));
        if (mayFollow) {
            examine("users", () -> users(look));
            examine("rate", () -> rate(sample));
        }
    }

    private void size() {
        long bytes = move.source().status().getDbSizeInUse();
        long quotaBytes = move.target().status().getDbSizeQuota();
        if (quotaBytes == 0 && !move.target().isJangada()) { // etcd's status has it from 3.6 on.
            quotaBytes = move.target().metric("etcd_server_quota_backend_bytes").orElse(0L);
        }
        judge("size", quotaBytes <= 0 ? 0 : (double) bytes / quotaBytes, QUOTA_SHARE_MAX,
                "the source uses " + GoText.size(bytes)
                        + ", and the target's --quota-backend-bytes is "
                        + (quotaBytes <= 0 ? "not set" : GoText.size(quotaBytes)));
        long fileBytes = move.source().status().getDbSize();
        long freeBytes = move.tempDir().toFile().getUsableSpace();
        judge("disk", (double) fileBytes / Math.max(1, freeBytes), QUOTA_SHARE_MAX,
                "a snapshot takes " + GoText.size(fileBytes) + ", and --temp-dir has "
                        + GoText.size(freeBytes) + " free");
    }

    private void alarms(Look look) {
        List<String> found = new ArrayList<>();
        if (look.source().isFenced()) {
            found.add("the source is closed by a switch");
        }
        look.source().otherAlarms().forEach(alarm -> found.add("the source " + alarm));
        look.target().otherAlarms().forEach(alarm -> found.add("the target " + alarm));
        say(found.isEmpty() ? "ok" : "problem", "alarms",
                found.isEmpty() ? "none" : String.join("; ", found));
    }

    private void users(Look look) {
        new StrandedClients(move).withCertificates()
                .ifPresent(fact -> say("warning", "users", fact));
        if (look.state() == State.READY && !move.target().userNames().isEmpty()) {
            say("warning", "users",
                    "the migration will replace the passwords and permissions of the target's users with those from the source");
        }
        if (move.isUnguarded()) {
            say("warning", "users", Move.UNGUARDED);
        } else if (!move.target().isJangada()) {
            say("warning", "users",
                    "an etcd target cannot block writes from users with the root role; keep those clients away"
                            + " from it until the switch");
        } else {
            ok("users",
                    move.sourceUsers().stamp().getEnabled()
                            ? "users are migrated with their passwords, and must log in again"
                            : "not enabled");
        }
    }

    private void rate(Duration sample) {
        long count = 0;
        long bytes = 0;
        long first = move.source().revision();
        try (Changes changes = Changes.watch(move.source(), first, move.tempDir())) {
            for (Deadline end = Calls.deadline(sample); !end.isExpired();) {
                for (Revision revision : changes.after(first + count, Integer.MAX_VALUE, end)) {
                    count++;
                    bytes += revision.bytes();
                }
            }
        }
        Target target = move.newTarget();
        long tried = 0;
        long begunNanos = System.nanoTime();
        do {
            tried += target
                    .trial((int) Math.min(TRIAL_VALUE_BYTES_MAX, bytes / Math.max(1, count)));
        } while (System.nanoTime() - begunNanos < sample.toNanos() / 2);
        double made = count * 1e9 / sample.toNanos();
        double taken = tried * 1e9 / (System.nanoTime() - begunNanos);
        judge("rate", made / taken, 1 / SPEED_FACTOR,
                "the source makes " + Math.round(made)
                        + " revisions a second, and the target took "
                        + Math.round(taken) + " in a trial");
    }

    private void examine(String subject, Runnable check) {
        try {
            check.run();
        } catch (StatusRuntimeException failed) {
            say("problem", subject,
                    Calls.text(failed)
                            + (failed.getStatus().getCode() == Status.Code.PERMISSION_DENIED
                                    ? "; the user needs the root role"
                                    : ""));
        } catch (CommandFailure failed) {
            say("problem", subject, failed.text());
        }
    }

    /* The share is what the move needs, divided by what there is. */
    private void judge(String subject, double share, double safeShare, String fact) {
        String level = share > safeShare ? "warning" : "ok";
        say(share >= 1 ? "problem" : level, subject, fact);
    }

    private void ok(String subject, String fact) {
        say("ok", subject, fact);
    }

    private void say(String level, String subject, String fact) {
        hasProblems |= level.equals("problem");
        move.progress().say("%-8s %-8s %s".formatted(level, subject, fact));
    }
}
