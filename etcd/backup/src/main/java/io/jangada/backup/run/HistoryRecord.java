// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.api.internal.BackupAncestry;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupStart;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.DamagedFileException;
import io.jangada.backup.chain.Lineage;
import io.jangada.backup.restore.Coverage;
import io.jangada.backup.retention.ChainFacts;
import io.jangada.backup.retention.Inventory;
import io.jangada.backup.retention.Promises;
import io.jangada.toolclient.reader.Progress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides which retention record this command writes into its segments. Thread-safe: one lock. */
final class HistoryRecord {
    private static final Duration UNLIMITED = Duration.ofDays(36_500);

    private final BackupSettings settings;
    private final Progress progress;
    private boolean hasStoodBy;
    private String lastNotice = "";
    private Proposal proposal = new Proposal(0, List.of(), List.of(),
            BackupAncestry.getDefaultInstance());

    /** Applies only while the chain still has the starts {@code from}, because another command may have written meanwhile. */
    private record Proposal(long chain, List<BackupStart> from, List<BackupStart> to,
            BackupAncestry ancestry) {}

    HistoryRecord(BackupSettings settings, Progress progress) {
        this.settings = settings;
        this.progress = progress;
    }

    /** Another command may be writing. From now on, this one never shortens the period, even in a later chain. */
    synchronized void stoodBy() {
        hasStoodBy = true;
    }

    /** Like {@link #stoodBy}, if only the age of {@code last} suggests another writer. */
    void stoodByAtStart(BackupHeader last) {
        // Release 0.5.0 marks no stop, so each upgrade stands by. If it still runs, its next round shows that.
        if (ChainFacts.of(last).hasPeriod()) {
            stoodBy();
        }
    }

    /** Gives the header with the number 0 of a new chain its starts, and the period that applies without {@code --keep}. */
    void inherit(BackupHeader.Builder first, List<Chain> chains, Inventory ends) {
        first.getRetentionBuilder().addAllStarts(new Promises(ends, Set.of()).inherited())
                .setKeepMillis(inheritedKeepMillis(first.build(), ends));
        long newestRead = ends.chains().stream().mapToLong(ChainFacts::number).max().orElse(0);
        boolean isPeriodHidden = chains.stream().filter(chain -> chain.number() > newestRead)
                .anyMatch(chain -> chain.files().size() > 1 || chain.damage().stream()
                        .anyMatch(DamagedFileException::isUnreadable));
        if (isPeriodHidden && settings.keep().isEmpty()) {
            first.getRetentionBuilder().setKeepMillis(UNLIMITED.toMillis());
            progress.say(
                    "keeping all files, because the retention period cannot be read from the backup."
                            + " To set the period, restart this command with --keep");
        } else if (settings.keep().isEmpty() && first.getRetention().getKeepMillis() > 0) {
            progress.say("the new chain gets the retention period "
                    + Coverage.periodText(first.getRetention().getKeepMillis())
                    + " of an earlier chain. To choose the period, pass --keep");
        }
    }

    /* Without a shared run, any chain that was not replaced may have the period that the operator chose last. 0 if there is none. */
    private static long inheritedKeepMillis(BackupHeader first, Inventory ends) {
        Lineage lineage = ends.lineage();
        List<ChainFacts> stored = ends.chains().reversed().stream()
                .filter(chain -> chain.end().getRetention().getKeepMillis() > 0).toList();
        return stored.stream()
                .filter(chain -> lineage.link(chain.number(), first) == Lineage.Link.RUN)
                .findFirst().map(ChainFacts::keepMillis)
                .orElseGet(() -> stored.stream()
                        .filter(chain -> stored.stream().noneMatch(
                                later -> chain
                                        .isReplacedBy(lineage.link(chain.number(), later.end()))))
                        .mapToLong(ChainFacts::keepMillis).max().orElse(0));
    }

    /** Updates the record in {@code next}, which is a copy of the last segment's header with the next number. */
    synchronized void stamp(BackupHeader.Builder next) {
        ChainFacts last = ChainFacts.of(next.clone().setNumber(next.getNumber() - 1).build());
        next.getRetentionBuilder().setSegment(next.getNumber()).setKeepMillis(keepMillis(last))
                .clearStarts().addAllStarts(starts(last));
        if (isProposed(last)) {
            next.getRetentionBuilder().setAncestry(proposal.ancestry());
        }
    }

    /** The period that this command applies after the end of {@code chain}; 0 if it must delete nothing. Logs each new decision. */
    synchronized long keepMillis(ChainFacts chain) {
        long recorded = chain.keepMillis();
        long wanted = wantedMillis(chain);
        Optional<String> refusal = refusal(chain);
        if (refusal.isPresent()) {
            notice(refusal.get());
            return chain.hasPeriod() ? recorded : 0;
        }
        if (chain.hasPeriod() && wanted != recorded) {
            notice("changing the retention period from " + Coverage.periodText(recorded) + " to "
                    + Coverage.periodText(wanted));
        }
        return wanted;
    }

    /** Warns while this command stands by, if its own period would not apply after {@code last}. */
    synchronized void explainTakeover(BackupHeader last) {
        refusal(ChainFacts.of(last)).ifPresent(this::notice);
    }

    /** Lets the next segment of {@code chain} record these starts and links. */
    synchronized void propose(ChainFacts chain, List<BackupStart> starts, BackupAncestry ancestry) {
        proposal = new Proposal(chain.number(), chain.starts(), starts, ancestry);
    }

    /** Whether the record has changed since {@code last}, so that even an idle round must write a segment. */
    synchronized boolean hasNews(BackupHeader last) {
        ChainFacts chain = ChainFacts.of(last);
        return !starts(chain).equals(chain.starts());
    }

    private List<BackupStart> starts(ChainFacts chain) {
        return isProposed(chain) ? proposal.to() : chain.starts();
    }

    private boolean isProposed(ChainFacts chain) {
        return proposal.chain() == chain.number() && proposal.from().equals(chain.starts());
    }

    private long wantedMillis(ChainFacts chain) {
        return settings.keep().map(Duration::toMillis).orElse(chain.keepMillis());
    }

    /* Why this command may not apply the period that it wants. */
    private Optional<String> refusal(ChainFacts chain) {
        if (!hasStoodBy || (chain.hasPeriod() && wantedMillis(chain) >= chain.keepMillis())) {
            return Optional.empty();
        }
        String kept = chain.hasPeriod()
                ? Coverage.periodText(chain.keepMillis())
                        + " of history (the retention period stored in DEST), not "
                        + Coverage.periodText(wantedMillis(chain))
                : "all files, because no retention period is stored in DEST";
        return Optional
                .of("keeping " + kept
                        + ". This process does not shorten the retention period, because a second \"backup run\""
                        + " may be using DEST. To change the period, first stop every \"backup run\" on DEST. If"
                        + " one was killed or DEST is full, wait three minutes. Then start one with --keep");
    }

    private void notice(String line) {
        if (!line.equals(lastNotice)) {
            lastNotice = line;
            progress.say(line);
        }
    }
}
