// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof;

import io.jangada.checker.Verdict;
import io.jangada.checker.history.History;
import io.jangada.checker.report.Shrinker;
import io.jangada.checker.report.Timeline;
import io.jangada.checker.revision.RevisionChecker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Prints the verdict on a history. For a violation, it also prints the smallest history that shows it. */
final class VerdictPrinter {
    private static final int UNDECIDED = 3;
    /** Limits the checks for long histories, so that shrinking always takes about the same time. */
    private static final int SHRINKING_OPERATIONS_MAX = 20_000_000;
    private static final int SHRINKING_CHECKS_MAX = 20_000;

    private VerdictPrinter() {}

    /**
     * Prints the verdict; returns the exit code: 0 passed, 1 violated, 3 undecided.
     *
     * @param html the file for a picture of a violation; null for none
     */
    static int tell(Verdict verdict, History history, @Nullable Path html) throws IOException {
        return switch (verdict) {
            case Verdict.Passed(var figures) -> {
                System.out.println("passed: " + figures);
                yield 0;
            }
            case Verdict.Undecided(String why) -> {
                System.out.println("undecided: " + why);
                yield UNDECIDED;
            }
            case Verdict.Violated violated -> {
                explain(violated, history, html);
                yield 1;
            }
        };
    }

    private static void explain(Verdict.Violated violated, History history, @Nullable Path html)
            throws IOException {
        System.out.println("violated: " + violated.kind() + ": " + violated.what());
        int checksMax = SHRINKING_OPERATIONS_MAX / Math.max(1, history.operations().size());
        History smallest = Shrinker.shrink(RevisionChecker::check, history, violated,
                Math.min(SHRINKING_CHECKS_MAX, checksMax)).history();
        System.out.println("the smallest history found that shows it has "
                + smallest.operations().size() + " operations and " + smallest.watches().size()
                + " watches:");
        smallest.operations().forEach(each -> System.out.println("  " + each));
        smallest.watches().forEach(each -> System.out.println("  " + each));
        if (html != null) {
            Files.writeString(html, Timeline.html(smallest, violated));
            System.out.println("picture in " + html);
        }
    }
}
