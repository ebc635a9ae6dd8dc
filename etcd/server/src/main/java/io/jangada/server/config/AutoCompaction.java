// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import java.time.Duration;

/** The automatic compaction of the history (etcd: auto-compaction-mode and -retention). Immutable. */
public sealed interface AutoCompaction {

    /** No automatic compaction. */
    record Off() implements AutoCompaction {}

    /**
     * Removes the history that is older than {@code retention}.
     *
     * @param retention more than 0
     */
    record Periodic(Duration retention) implements AutoCompaction {}

    /**
     * Removes all but the newest revisions.
     *
     * @param revisions the number of revisions to keep, more than 0
     */
    record Revisions(long revisions) implements AutoCompaction {}

    /**
     * Removes the older half of the history when the database nears its quota, which must not be negative. Writes wait for that. They are
     * refused only if the current keys leave no space for them, and raise no alarm.
     */
    record Size() implements AutoCompaction {}

    /**
     * Parses etcd's flags. A plain number means hours in mode {@code periodic}, and revisions in mode {@code revision}. {@code 0} or an
     * empty text means off. A Go duration such as {@code 1h30m} is a period. Mode {@code size} takes no retention.
     *
     * @throws ConfigException if the mode or the retention is malformed
     */
    static AutoCompaction parse(String mode, String retention) throws ConfigException {
        if (mode.equals("size")) {
            if (!(parse("periodic", retention) instanceof Off)) {
                throw new ConfigException("--auto-compaction-retention is \"" + retention
                        + "\", but --auto-compaction-mode=size keeps as much history as the quota allows;"
                        + " remove one of the two");
            }
            return new Size();
        }
        boolean isPeriodic = mode.equals("periodic");
        if (!isPeriodic && !mode.equals("revision")) {
            throw new ConfigException("--auto-compaction-mode is \"" + mode
                    + "\", must be \"periodic\", \"revision\" or \"size\"");
        }
        if (retention.isEmpty() || retention.equals("0")) {
            return new Off();
        }
        if (retention.matches("\\+?[0-9]{1,17}")) {
            long number = Long.parseLong(retention);
            if (number == 0) {
                return new Off();
            }
            if (isPeriodic && number > GoDuration.MAX.toHours()) {
                throw new ConfigException("--auto-compaction-retention is " + number
                        + " hours, must be at most " + GoDuration.MAX.toHours());
            }
            return isPeriodic ? new Periodic(Duration.ofHours(number)) : new Revisions(number);
        }
        if (!isPeriodic) {
            throw new ConfigException("--auto-compaction-retention is \"" + retention
                    + "\", must be a number of revisions");
        }
        Duration period = GoDuration.parse("--auto-compaction-retention", retention);
        return period.isZero() ? new Off() : new Periodic(period);
    }
}
