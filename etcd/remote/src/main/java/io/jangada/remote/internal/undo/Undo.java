// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.undo;

import io.grpc.StatusRuntimeException;
import io.jangada.remote.internal.chain.ChainFiles;
import io.jangada.remote.internal.client.EtcdClient;
import io.jangada.remote.internal.output.CommandFailure;
import io.jangada.remote.internal.output.TerminalText;
import io.jangada.remote.internal.reader.Calls;
import io.jangada.remote.internal.reader.Progress;
import io.jangada.remote.internal.reader.Range;
import io.jangada.remote.internal.reader.Side;
import io.jangada.remote.internal.restore.Moment;
import io.jangada.remote.internal.restore.Moments;
import io.jangada.remote.internal.undo.Tally.Fate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Puts a range of keys back as it was. It copies the past into a file, compares that with the cluster, and writes the confirmed plan.
 *
 * <p>It never deletes a key. It stores no state: after a crash, the next plan finds the keys that are back already.
 */
public final class Undo {
    /** The usual length of a list of deletions. */
    public static final int LISTED_DEFAULT = 20;

    /** What happens to a key that exists with another value or lease. */
    public enum Changed {
        KEEP, OVERWRITE
    }

    private final LiveKeys cluster;
    private final ClusterHistory history;
    private final Path tempDir;
    private final Progress progress;
    private final Consumer<String> out;
    private @Nullable BackupHistory backup;

    /** Connects to the cluster. {@code out} gets the lines of lists, plans and results. The caller closes the client. */
    public Undo(EtcdClient client, Range range, Path tempDir, Progress progress,
            Consumer<String> out) {
        this.tempDir = tempDir;
        this.progress = progress;
        this.out = line -> out.accept(TerminalText.line(line));
        cluster = new LiveKeys(client, range, progress);
        history = new ClusterHistory(cluster, tempDir, progress);
    }

    /**
     * Takes the past from a backup.
     *
     * @param chain the chain to use, whatever its cluster and history; 0 for a chain that is proved to be this cluster's
     */
    public void useBackup(ChainFiles files, Moments moments, long chain) throws IOException {
        backup = new BackupHistory(cluster, files, moments, chain);
    }

    /** Prints the last deletions, each with the flags that undo it. */
    public void list(int countMax) throws IOException {
        DeletionList list = new DeletionList(history.deletions(countMax, out), countMax, out);
        if (backup != null) {
            backup.addDeletions(list);
        }
        list.finish();
        prefixHint().ifPresent(out);
    }

    /**
     * Prints the plan, and writes it if {@code confirmation} agrees.
     *
     * @throws CommandFailure if there is nothing to undo, or a key is not back for another reason than its lease
     */
    public void run(Moment moment, Changed changed, BooleanSupplier confirmation)
            throws IOException {
        Tally tally = new Tally(out);
        try (KeyFile plan = new KeyFile(tempDir)) {
            plan(moment, changed, plan, tally);
            if (plan.count() == 0) {
                report("nothing to write", tally);
                return;
            }
            Quota quota = new Quota(cluster);
            quota.requireForPlan(plan);
            if (!confirmation.getAsBoolean()) {
                throw CommandFailure.error("nothing was written: the plan was not confirmed");
            }
            report("put back "
                    + Tally.keys(new PlanWriter(cluster, quota, tally).write(plan, progress)),
                    tally);
        }
    }

    private void plan(Moment moment, Changed changed, KeyFile plan, Tally tally)
            throws IOException {
        try (KeyFile past = new KeyFile(tempDir)) {
            Origin origin = backup == null || backup.endsBefore(moment)
                    ? readHistory(moment, past)
                    : backup.read(moment, past, tempDir);
            long revision = origin.revision();
            String hint = "revision " + revision
                    + " is itself a deletion. To undo that one, use --at " + (revision - 1);
            out.accept("Revision " + revision + " has " + Tally.keys(past.count()) + " in "
                    + origin.place() + ".");
            if (!new Planner(cluster, changed, tally).plan(past, plan, progress)) {
                throw origin.isDeletion()
                        ? CommandFailure.error("nothing to undo: " + hint)
                        : withChoices("nothing to undo: no key of revision " + revision
                                + " was deleted or changed since");
            }
            out.accept("Plan for revision " + revision + ":");
            tally.printCounts();
            if (origin.isDeletion()) {
                out.accept("Note: " + hint + ".");
            }
        }
    }

    private Origin readHistory(Moment moment, KeyFile past) {
        if (!(moment instanceof Moment.AtRevision(long revision))) {
            throw withChoices(
                    "the cluster's history has no times: give --at a revision, or add --backup");
        }
        long current = cluster.call(Side::revision);
        if (revision > current) {
            throw withChoices("--at " + revision + " is in the future: the cluster is at revision "
                    + current);
        }
        return history.read(revision, past)
                .orElseThrow(() -> withChoices("the cluster has compacted revision " + revision
                        + (backup == null
                                ? ": add --backup"
                                : ", and the backup ends before it: wait for \"backup run\"")
                        + ", or choose a revision from " + cluster.call(Side::compactRevision)
                        + " on"));
    }

    private CommandFailure withChoices(String problem) {
        List<String> lines = new ArrayList<>();
        try {
            new DeletionList(history.deletions(LISTED_DEFAULT, lines::add), LISTED_DEFAULT,
                    lines::add)
                    .finish();
        } catch (StatusRuntimeException failed) {
            lines.add("cannot list them: " + Calls.text(failed));
        }
        prefixHint().ifPresent(lines::add);
        if (backup != null) {
            lines.add("Leave out --at to list the backup's deletions too.");
        }
        return CommandFailure.error(problem + ". The cluster's recent deletions:", lines);
    }

    private Optional<String> prefixHint() {
        return cluster.range().end().isEmpty()
                ? Optional.of("This is for one key. Add --prefix for all keys that begin with it.")
                : Optional.empty();
    }

    private void report(String result, Tally tally) {
        int ended = tally.count(Fate.LEASE_ENDED);
        out.accept(result
                + (ended == 0 ? "" : "; left out " + Tally.keys(ended) + " whose lease has ended"));
        List<String> problems = new ArrayList<>();
        if (tally.count(Fate.REFUSED) > 0) {
            problems.add("the cluster has refused " + Tally.keys(tally.count(Fate.REFUSED)));
        }
        if (tally.count(Fate.CONFLICT) > 0) {
            problems.add("kept the later writes to " + Tally.keys(tally.count(Fate.CONFLICT))
                    + ". To replace those, repeat the command with --overwrite");
        }
        if (!problems.isEmpty()) {
            throw CommandFailure.error("not all keys are back: " + String.join("; ", problems));
        }
    }
}
