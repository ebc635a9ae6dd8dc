// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import io.jangada.api.etcd.StatusResponse;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The table of the members on standard output. A terminal shows it in place; other outputs get a new one if it has changed. For one thread. */
final class StatusTable {
    private static final long APPEND_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final boolean isTerminal = Boolean.getBoolean("jangada.terminal");
    private String shown = "";
    private long shownNanos = System.nanoTime() - APPEND_INTERVAL_NANOS;

    /**
     * What a member has said about itself.
     *
     * @param status null if it has not told its status
     * @param needsUser it has refused to tell, because the cluster has users
     */
    record Row(Member member, @Nullable StatusResponse status, boolean needsUser) {
        boolean serves() {
            return needsUser || (status != null && status.getLeader() != 0);
        }
    }

    void show(List<Row> rows) {
        var text = new StringBuilder(
                String.format(Locale.ROOT, "  %-6s %-18s %-8s %-10s %6s %12s %12s%n", "MEMBER",
                        "ENDPOINT", "PID", "ROLE", "TERM", "COMMIT", "APPLIED"));
        rows.forEach(row -> text.append(line(row)));
        String table = text.toString();
        if (isTerminal) {
            long linesUp = shown.lines().count();
            System.out.print((linesUp > 0 ? "\u001b[" + linesUp + "A\u001b[J" : "") + table);
            shown = table;
        } else if (!table.equals(shown)
                && System.nanoTime() - shownNanos >= APPEND_INTERVAL_NANOS) {
            System.out.print(table);
            shown = table;
            shownNanos = System.nanoTime();
        }
        System.out.flush();
    }

    private static String line(Row row) {
        Member member = row.member();
        String start = String.format(Locale.ROOT, "  %-6s %-18s %-8d", member.name(),
                member.setup().clientEndpoint(), member.process().pid());
        StatusResponse status = row.status();
        if (status == null) {
            return String.format(Locale.ROOT, "%s %-10s%n", start,
                    row.needsUser()
                            ? "needs user"
                            : member.state().isAlive() ? "no answer" : "down");
        }
        boolean leads = status.getLeader() == status.getHeader().getMemberId();
        String role = leads ? "leader" : status.getLeader() == 0 ? "no leader" : "follower";
        return String.format(Locale.ROOT, "%s %-10s %6d %12d %12d%n", start, role,
                status.getRaftTerm(), status.getRaftIndex(), status.getRaftAppliedIndex());
    }
}
