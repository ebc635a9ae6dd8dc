// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupStart;
import io.jangada.backup.chain.Chain;
import io.jangada.backup.chain.DamagedFileException;
import io.jangada.backup.chain.ReadableEnds;
import io.jangada.backup.restore.Coverage;
import io.jangada.backup.retention.ChainFacts;
import io.jangada.backup.retention.Inventory;
import io.jangada.backup.retention.Lineage;
import io.jangada.toolclient.reader.Progress;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decides which retention record this command writes into its segments. Thread-safe: one lock. */
final class HistoryRecord {
    private static final Duration UNLIMITED = Duration.ofDays(36_500);

    private final BackupSettings settings;
    private final Progress progress;
    private boolean hasStoodBy;
    private String lastNotice = "";
    private Proposal proposal = new Proposal(0, List.of(), List.of());
    private Raise raise = new Raise(0, 0, 0);

    /** Applies only while the chain still has the starts {@code from}, because another command may have written meanwhile. */
    private record Proposal(long chain, List<BackupStart> from, List<BackupStart> to) {}

    /** A longer period from another chain. Applies only while the chain still has the period {@code fromMillis}. */
    private record Raise(long chain, long fromMillis, long toMillis) {}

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

    /** Completes the header with the number 0 of a new chain. Blocks while it reads the chains. */
    void inherit(BackupHeader.Builder first, List<Chain> chains) throws IOException {
        Inventory inventory = Inventory.read(chains);
        first.setRetention(new Lineage(inventory, first.getCluster()).inheritedBy(first.build()));
        long newestAncestor = first.getRetention().getAncestry().getLastSegmentsMap().keySet()
                .stream().max(Long::compare).orElse(0L);
        boolean isPeriodHidden = chains.stream()
                .filter(chain -> chain.number() > newestAncestor
                        && inventory.chain(chain.number()).isEmpty())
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

    /** Decides the period with which a chain continues after {@code last}. Blocks while it reads the ends of the other chains. */
    void resume(BackupHeader last, List<Chain> chains, Side source) throws IOException {
        if (settings.keep().isEmpty()) {
            findLongerPeriod(last, chains, source);
        }
    }

    private void findLongerPeriod(BackupHeader last, List<Chain> chains, Side source)
            throws IOException {
        Inventory inventory = new Inventory(
                ReadableEnds.of(chains).stream().map(ChainFacts::of).toList(), Map.of());
        chains.stream().map(Chain::number).filter(number -> inventory.chain(number).isEmpty())
                .forEach(number -> progress
                        .say("warning: ignoring the retention period of backup chain "
                                + number
                                + ", which cannot be read now. To choose the period, pass --keep"));
        List<Long> sameRun = inventory.chains().stream()
                .filter(chain -> source.hasRunSince(chain.end().getRunsList()))
                .map(ChainFacts::number).toList();
        long inherited = new Lineage(inventory, last.getCluster()).inheritedKeepMillis(sameRun);
        long recorded = ChainFacts.of(last).keepMillis();
        synchronized (this) {
            raise = new Raise(last.getChain(), recorded, Math.max(recorded, inherited));
        }
    }

    /** Updates the record in {@code next}, which is a copy of the last segment's header with the next number. */
    synchronized void stamp(BackupHeader.Builder next) {
        ChainFacts last = ChainFacts.of(next.clone().setNumber(next.getNumber() - 1).build());
        next.getRetentionBuilder().setSegment(next.getNumber()).setKeepMillis(keepMillis(last))
                .clearStarts().addAllStarts(starts(last));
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
                    + Coverage.periodText(wanted)
                    + (settings.keep().isPresent()
                            ? ""
                            : ", because another chain in DEST may need it. To choose the period, pass --keep"));
        }
        return wanted;
    }

    /** Warns while this command stands by, if its own period would not apply after {@code last}. */
    synchronized void explainTakeover(BackupHeader last) {
        refusal(ChainFacts.of(last)).ifPresent(this::notice);
    }

    /** Lets the next segment of {@code chain} record these starts. */
    synchronized void propose(ChainFacts chain, List<BackupStart> starts) {
        proposal = new Proposal(chain.number(), chain.starts(), starts);
    }

    /** Whether the record has changed since {@code last}, so that even an idle round must write a segment. */
    synchronized boolean hasNews(BackupHeader last) {
        ChainFacts chain = ChainFacts.of(last);
        return !starts(chain).equals(chain.starts());
    }

    private List<BackupStart> starts(ChainFacts chain) {
        return proposal.chain() == chain.number() && proposal.from().equals(chain.starts())
                ? proposal.to()
                : chain.starts();
    }

    private long wantedMillis(ChainFacts chain) {
        boolean isRaised = raise.chain() == chain.number()
                && raise.fromMillis() == chain.keepMillis();
        return settings.keep().map(Duration::toMillis)
                .orElse(isRaised ? raise.toMillis() : chain.keepMillis());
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
