// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static java.util.Objects.requireNonNull;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupStart;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.DamagedFileException;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.chain.FileName.Kind;
import io.jangada.backup.restore.Coverage;
import io.jangada.backup.retention.ChainFacts;
import io.jangada.backup.retention.Expiry;
import io.jangada.backup.retention.Inventory;
import io.jangada.backup.retention.Loss;
import io.jangada.backup.retention.Promises;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Carries out the {@link Expiry}, and reports missing history. For the upkeep's thread.
 *
 * <p>It deletes files only after a segment has recorded the new starts, so a crash in between does not look like a loss. The exception is
 * a destination that accepts no segment, because it may be full.
 */
final class Retention {
    private final Job job;
    /** Whether each snapshot was intact. Retries then download nothing. */
    private final Map<FileName, Boolean> checked = new HashMap<>();
    /** By chain, in the order of deletion. */
    private final Map<Long, List<FileName>> expired = new TreeMap<>();
    private List<BackupStart> starts = List.of();
    private Map<Long, Long> cuts = Map.of();
    private long keepMillis;

    Retention(Job job) {
        this.job = job;
    }

    /** Deletes nothing more until the next {@link #plan}. */
    void dropPlan() {
        expired.clear();
    }

    /** Lets the next plan read its snapshots again. */
    void dropEvidence() {
        checked.clear();
    }

    /** Updates the metrics of a command that stands by. */
    void observe(BackupHeader last) throws IOException {
        Inventory inventory = Inventory.read(job.files().chains());
        inventory.chain(last.getChain()).ifPresent(own -> {
            Promises promises = new Promises(inventory, Set.of());
            // Only the writer reports losses: it may be deleting files during this listing.
            job.status().hasHistory(promises.oldestMillis(promises.next(own, Map.of(), _ -> 0)),
                    own.hasPeriod() ? own.keepMillis() : 0, 0);
        });
    }

    /** Finds the expired files, and proposes the new starts. {@code last} is a recent segment of this command's chain. */
    void plan(BackupHeader last) throws IOException {
        expired.clear();
        long listedMillis = job.nowMillis(); // After a slow listing, a live writer would look overdue.
        Map<Long, Chain> listed = new TreeMap<>();
        job.files().chains().forEach(chain -> listed.put(chain.number(), chain));
        Inventory found = Inventory.read(List.copyOf(listed.values()));
        Inventory inventory = last.getNumber() == 0 && !listed.containsKey(last.getChain())
                ? found.with(ChainFacts.of(last))
                : found;
        ChainFacts own = inventory.chain(last.getChain()).orElseThrow(
                () -> new IOException(
                        "the files of backup chain " + last.getChain()
                                + " are missing or unreadable"));
        keepMillis = job.history().keepMillis(own);
        if (keepMillis == 0) {
            job.say("keeping all old files until you set a retention period: restart this command with --keep");
        }
        Expiry expiry = new Expiry(inventory, own, keepMillis, listedMillis);
        cuts = expiry.cuts(
                snapshot -> isIntact(requireNonNull(listed.get(snapshot.getChain())), snapshot));
        Promises promises = new Promises(inventory, job.files().forgotten());
        starts = promises.next(own, cuts, chain -> acceptedLossMillis(
                inventory.chain(chain).map(expiry::periodMillis).orElse(keepMillis)));
        job.history().propose(own, starts, inventory.lineage().completed(own.end()));
        cuts.forEach((chain, cut) -> expired.put(chain,
                requireNonNull(listed.get(chain)).filesBefore(cut)));
        expired.values().removeIf(List::isEmpty);
        report(promises, expiry);
    }

    /* A loss no longer counts once that history would have expired. */
    private long acceptedLossMillis(long periodMillis) {
        return Math.max(job.settings().acceptedLossMillis(),
                periodMillis == 0 ? 0 : job.nowMillis() - periodMillis);
    }

    private boolean isIntact(Chain chain, BackupHeader snapshot) throws IOException {
        FileName file = FileName.of(snapshot, Kind.SNAPSHOT);
        Boolean isIntact = checked.get(file);
        if (isIntact == null) {
            try {
                job.files().unpackSnapshot(chain.manifest(file.number()),
                        OutputStream.nullOutputStream());
                isIntact = true;
            } catch (DamagedFileException damaged) {
                job.status().failed();
                job.say("keeping older backup files, because a newer snapshot is unusable: "
                        + damaged.getMessage());
                isIntact = false;
            }
            checked.put(file, isIntact);
        }
        return isIntact;
    }

    private void report(Promises promises, Expiry expiry) {
        List<Loss> losses = promises.losses(starts);
        job.status().hasHistory(promises.oldestMillis(starts), keepMillis, losses.size());
        for (Loss loss : losses) {
            job.status().failed();
            job.say(loss.text());
        }
        promises.inventory().unreadable().forEach(
                (chain, reason) -> job
                        .say("keeping backup chain " + chain + ", because " + reason));
        promises.inventory().chains().forEach(chain -> {
            long millis = expiry.periodMillis(chain);
            if (millis > keepMillis) {
                job.say("keeping backup chain " + chain.number() + " for "
                        + Coverage.periodText(millis)
                        + " (the retention period stored with it or with a later chain; see \"backup list\")."
                        + " --keep does not apply, because these files may be from a different cluster");
            }
        });
    }

    /** Whether the plan has files left to delete, and the segment {@code last} has recorded it. */
    boolean mayDeleteAfter(BackupHeader last) {
        return !expired.isEmpty() && ChainFacts.of(last).starts().equals(starts)
                && last.getRetention().getKeepMillis() == keepMillis;
    }

    /** Prunes a destination that refuses the segment after {@code last}, unless another command has written that segment. */
    void freeSpace(BackupHeader last) throws IOException {
        plan(last);
        if (expired.isEmpty()) {
            job.say("cannot free space in DEST, because no backup file has expired. If DEST is full, add space. To"
                    + " keep less history instead, wait three minutes, and restart this command with a shorter"
                    + " --keep. Choose it so that --keep plus --snapshot-interval is less than the history that"
                    + " \"backup list\" shows. --keep does not apply to backup chains that may be from a different"
                    + " cluster. Delete those with \"backup forget\"");
        }
        if (job.files().chain(last.getChain(), last.getNumber() + 1).files().isEmpty()) {
            delete();
            // A killed command may have left half a snapshot.
            job.files().destination().deleteUnfinished(FileName.folder(last.getChain()));
        }
    }

    /** Deletes the planned files. A chain with locked files does not hold up the others, and the next call retries it. */
    void delete() throws IOException {
        List<IOException> failures = new ArrayList<>();
        for (long chain : List.copyOf(expired.keySet())) {
            try {
                deleteFiles(chain, requireNonNull(expired.get(chain)));
                expired.remove(chain);
            } catch (IOException refused) {
                failures.add(refused);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    private void deleteFiles(long chain, List<FileName> names) throws IOException {
        if (cuts.getOrDefault(chain, 0L) == Expiry.ALL) {
            job.files().destination().deleteUnfinished(FileName.folder(chain));
        }
        job.files().delete(names);
        job.say("deleted the old files of chain " + chain + ": " + names.size());
    }
}
