// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import io.grpc.StatusRuntimeException;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.restore.Moment;
import io.jangada.backup.restore.Moments;
import io.jangada.backup.undo.Tally.Fate;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import io.jangada.toolclient.output.TerminalText;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Progress;
import io.jangada.toolclient.reader.Range;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Puts a range of keys back as it was. It copies the past into a file, compares that with the cluster and its history,
 * and writes the confirmed plan.
 *
 * <p>It never deletes a key. It stores no state: after a crash, the next plan finds the keys that are back already.
 */
public final class Undo {
    /** The usual length of a list of deletions. */
    public static final int LISTED_DEFAULT = 20;

    /** What happens to a key that exists with another value or lease, or was written again after its deletion. */
    public enum Changed {
        KEEP, OVERWRITE
    }

    /** What happens to a key with a living lease. Its owner may have deleted it on purpose, to release a lock. */
    enum Leased {
        LEAVE_OUT, WRITE
    }

    private final LiveKeys cluster;
    private final ClusterHistory history;
    private final Path tempDir;
    private final Progress progress;
    private final Consumer<String> out;
    private final @Nullable KubernetesNamespace namespace;
    private @Nullable BackupHistory backup;
    private Leased leased = Leased.LEAVE_OUT;
    private boolean ignoresHistory;
    private boolean allowsGaps;
    private boolean assumesActive;

    /** Connects to the cluster. {@code out} gets the lines of lists, plans and results. The caller closes the client. */
    public Undo(EtcdClient client, Range range, Path tempDir, Progress progress,
            Consumer<String> out) {
        this(new LiveKeys(client, range, null, progress), null, tempDir, progress, out);
    }

    /** The same for the keys of a Kubernetes namespace. */
    public Undo(EtcdClient client, KubernetesNamespace namespace, Path tempDir, Progress progress,
            Consumer<String> out) {
        this(new LiveKeys(client, namespace.range(), namespace, progress), namespace,
                tempDir, progress, out);
    }

    private Undo(LiveKeys cluster, @Nullable KubernetesNamespace namespace, Path tempDir,
            Progress progress, Consumer<String> out) {
        this.cluster = cluster;
        this.namespace = namespace;
        this.tempDir = tempDir;
        this.progress = progress;
        this.out = line -> out.accept(TerminalText.line(line));
        history = new ClusterHistory(cluster, tempDir, progress);
    }

    /**
     * Takes the past from a backup.
     *
     * @param chain the chain to use, whatever its cluster and history; 0 for a chain that is proved to be this cluster's
     */
    public void useBackup(ChainFiles files, Moments moments, long chain) throws IOException {
        backup = new BackupHistory(cluster, files, moments, chain, tempDir);
    }

    /** Also writes the keys that have a living lease. */
    public void includeLeased() {
        leased = Leased.WRITE;
    }

    /** Puts back each missing key, whatever happened to it after the moment. */
    public void ignoreHistory() {
        ignoresHistory = true;
    }

    /** Writes the plan even if some of the later revisions are unknown. */
    public void allowGaps() {
        allowsGaps = true;
    }

    /** Accepts a Namespace that this cannot read. The user knows that it was not terminating at the moment. */
    public void assumeActive() {
        assumesActive = true;
    }

    /** Prints the last deletions, each with the flags that undo it. */
    public void list(int countMax) throws IOException {
        DeletionList list = new DeletionList(history.deletions(countMax, out), countMax, out);
        if (namespace != null && namespace.isTerminating(cluster)) {
            out.accept("The namespace is still terminating. Restore it with: --at "
                    + cluster.call(Side::revision) + " --overwrite"
                    + (backup == null ? "" : " (keep the --backup flag)"));
        } else if (namespace != null) {
            list.includeNamespace();
        }
        if (backup != null) {
            backup.addDeletions(list);
        }
        list.finish();
        prefixHint().ifPresent(out);
    }

    /**
     * Prints the plan, and writes it if {@code confirmation} agrees.
     *
     * @throws CommandFailure if there is nothing to undo, or a key is not back for another reason than the end of its lease
     */
    public void run(Moment moment, Changed changed, BooleanSupplier confirmation)
            throws IOException {
        if (namespace != null && changed == Changed.KEEP) {
            namespace.requireNotTerminating(cluster);
        }
        Tally tally = new Tally(out);
        try (KeyFile past = new KeyFile(tempDir); KeyFile plan = new KeyFile(tempDir)) {
            Origin origin = namespace == null
                    ? read(moment, past)
                    : readBeforeTermination(namespace, moment, past);
            out.accept("Revision " + origin.revision() + " has " + Tally.keys(past.count()) + " in "
                    + origin.place() + ".");
            try (LaterWrites later = new LaterWrites(cluster, history, origin.revision(), tempDir,
                    progress)) {
                Optional<String> gap = ignoresHistory
                        ? Optional.empty()
                        : readLater(origin, past, later);
                boolean hasChanges = plan(new Planner(cluster, changed, leased, later, tally), past,
                        later,
                        plan);
                summarize(origin, hasChanges, tally);
                if (changed == Changed.OVERWRITE) {
                    later.allowRevivals();
                } else if (gap.isPresent() && plan.count() > 0 && !allowsGaps) {
                    throw refusal(gap.get());
                }
                gap.ifPresent(reason -> progress.say("warning: " + reason));
                past.clear();
                write(plan, later, tally, confirmation);
            }
        }
    }

    private Origin read(Moment moment, KeyFile past) throws IOException {
        return backup == null || backup.endsBefore(moment)
                ? readHistory(moment, past)
                : backup.read(moment, past);
    }

    /* Kubernetes would delete a Namespace with a deletionTimestamp again, and has deleted some of its objects already. */
    private Origin readBeforeTermination(KubernetesNamespace selected, Moment moment, KeyFile past)
            throws IOException {
        Origin origin = read(moment, past);
        KeyValue key = selected.objectIn(past).orElseThrow(() -> withChoices("revision "
                + origin.revision()
                + " has no key " + GoText.quoted(selected.objectKey())
                + ": check the namespace name, check that KEY is the API server's --etcd-prefix, or choose a different --at"));
        KubernetesObject object = new KubernetesObject(key.getValue());
        if (object.isTerminating()) {
            long before = (origin.terminatingSince() == 0
                    ? key.getModRevision()
                    : origin.terminatingSince()) - 1;
            out.accept("The namespace was terminating at revision " + origin.revision()
                    + ". Going back to revision " + before
                    + " to find its state before the deletion.");
            past.clear();
            return readBeforeTermination(selected, new Moment.AtRevision(before), past);
        }
        if (!object.isReadable() && key.getVersion() > 1 && !assumesActive) {
            throw CommandFailure.error(
                    "nothing was written: the Namespace may be terminating at revision " + origin
                            .revision()
                            + ". This command cannot check, because it cannot decode the Namespace object written at revision "
                            + key.getModRevision()
                            + ". That object is encrypted or in an unknown format",
                    List.of("Kubernetes updates the Namespace object before it deletes the namespace's contents,"
                            + " and again later.",
                            "Choose an --at from before the deletion of the namespace started, and add --assume-active."));
        }
        return origin;
    }

    /** Returns the reason if some of the later writes are unknown. */
    private Optional<String> readLater(Origin origin, KeyFile past, LaterWrites later)
            throws IOException {
        boolean isOwnPast = origin.doubt().isEmpty() || history.has(origin.revision(), past);
        // An unproved chain may still be the cluster's past, and more known writes can only skip more keys.
        Optional<UnknownHistory> gap = later.read(backup);
        return (isOwnPast ? gap : Optional.of(new UnknownHistory(origin.doubt())))
                .map(UnknownHistory::getMessage);
    }

    private boolean plan(Planner planner, KeyFile past, LaterWrites later, KeyFile plan)
            throws IOException {
        boolean hasChanges = planner.plan(past, plan, progress);
        if (namespace == null) {
            planner.countCreated();
        }
        try (KeyFile newKeys = new KeyFile(tempDir)) {
            later.addNewKeys(past, newKeys);
            planner.nameDeleted(newKeys);
        }
        return hasChanges;
    }

    private void summarize(Origin origin, boolean hasChanges, Tally tally) {
        long revision = origin.revision();
        boolean isDeletion = origin.isDeletion() && namespace == null;
        String hint = "revision " + revision
                + " is itself a deletion, so the deleted keys no longer exist at that revision. To undo that deletion, use --at "
                + (revision - 1);
        if (!hasChanges) {
            throw isDeletion
                    ? CommandFailure.error("nothing to undo: " + hint)
                    : withChoices("nothing to undo: no key of revision "
                            + revision + " was deleted or changed since");
        }
        out.accept("Plan for revision " + revision + ":");
        tally.printCounts();
        if (isDeletion) {
            out.accept("Note: " + hint + ".");
        }
        if (namespace == null
                && tally.count(Fate.PUT_BACK_OLDER) + tally.count(Fate.CREATED_AND_DELETED) > 0) {
            out.accept(
                    "Note: some keys were written after the time or revision in --at, and then deleted. To restore their last"
                            + " values, first list the deletions by running this command without --at. Then choose"
                            + " a revision from that list.");
        }
    }

    private CommandFailure refusal(String gap) {
        return CommandFailure.error("nothing was written: " + gap, List.of(
                backup == null
                        ? "If a backup has the later revisions, add --backup."
                        : "If \"backup run\" is lagging, wait for it to catch up and rerun the command.",
                "To restore the keys anyway, add --allow-gaps. This may restore keys that were deleted on purpose in the"
                        + " revisions that could not be read."));
    }

    private void write(KeyFile plan, LaterWrites later, Tally tally, BooleanSupplier confirmation) {
        if (plan.count() == 0) {
            tally.report("nothing to write");
            return;
        }
        Quota quota = new Quota(cluster);
        quota.requireForPlan(plan);
        if (!confirmation.getAsBoolean()) {
            throw CommandFailure.error("nothing was written: the plan was not confirmed");
        }
        tally.report("put back "
                + Tally.keys(new PlanWriter(cluster, quota, later, tally).write(plan, progress)));
    }

    private Origin readHistory(Moment moment, KeyFile past) {
        if (!(moment instanceof Moment.AtRevision(long revision))) {
            throw withChoices(
                    "the cluster's history has no timestamps: pass a revision to --at, or add --backup");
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
                                : ", and the backup does not have that revision yet. Wait for \"backup run\" to catch up")
                        + ", or choose revision " + cluster.call(Side::compactRevision)
                        + " or later"));
    }

    private CommandFailure withChoices(String problem) {
        List<String> lines = new ArrayList<>();
        try {
            new DeletionList(history.deletions(LISTED_DEFAULT, lines::add), LISTED_DEFAULT,
                    lines::add)
                    .finish();
        } catch (StatusRuntimeException failed) {
            lines.add("cannot list the deletions: " + Calls.text(failed));
        }
        prefixHint().ifPresent(lines::add);
        if (backup != null) {
            lines.add("Leave out --at to list the backup's deletions too.");
        }
        return CommandFailure.error(problem + ". The cluster's recent deletions:", lines);
    }

    private Optional<String> prefixHint() {
        return cluster.range().end().isEmpty()
                ? Optional.of(
                        "Only this exact key was searched. Add --prefix for all keys that start with it.")
                : Optional.empty();
    }
}
