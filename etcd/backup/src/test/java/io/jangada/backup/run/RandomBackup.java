// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.restore.Moment;
import io.jangada.backup.run.FaultyDestination.Fault;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.fixture.Route;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** One run of {@link RandomBackupsIT}. It leaves some kinds of faults out, so that they cannot excuse the refusals that others cause. */
final class RandomBackup {
    private static final int PHASES = 8;
    private static final Duration SHORT_KEEP = Duration.ofSeconds(2);
    /** The retention of a command that has no right to apply it to production's chains. */
    private static final Duration OTHER_KEEP = Duration.ofMillis(200);

    private enum Harm {
        KILL, STOP, SECOND_COMMAND, FULL, CUT_OFF, LOST_ANSWERS, DAMAGE, REMOVAL, CLOCK_FORWARD, CLOCK_BACK, RESTART, RESTORE, SECOND_COMMAND_WITH_OTHER_FLAGS, DRILL, OLD_FILES_DELETED, OLD_FILES_ARCHIVED, NO_DELETIONS, CUT_DOWNLOADS, QUIET_RESTART, IDLE, UNDO, ROLLBACK, SPLIT_BRAIN, CLONE
    }

    private final OneMember member;
    private final List<String> endpoints;
    private final ModelledSource source;
    private final BackupSite site;
    private final SplittableRandom random;
    private final SourceHistory history = new SourceHistory();
    private final RestoreChecks checks;
    private final RandomWrites writes;
    private final RandomFileFaults files;
    private final Duration keep;
    private final List<Harm> harms;

    RandomBackup(OneMember member, Route route, BackupSite site, SplittableRandom random) {
        this.member = member;
        endpoints = List.of(route.endpoint());
        this.site = site;
        this.random = random;
        if (random.nextBoolean() && route.kind != Route.Kind.PROXY) {
            member.addUsers();
        }
        source = new ModelledSource(member);
        keep = random.nextBoolean() ? SHORT_KEEP : Duration.ofHours(1);
        site.schedule(Duration.ofMillis(random.nextInt(200, 3_000)), keep);
        checks = new RestoreChecks(site, history, keep, random.split());
        writes = new RandomWrites(source, history, site.clock, random.split());
        files = new RandomFileFaults(site, checks, random.split());
        String only = System.getProperty("jangada.faults");
        harms = Stream.of(Harm.values())
                .filter(harm -> only == null
                        ? harm == Harm.UNDO || random.nextBoolean()
                        : harm.name().matches(only))
                .toList();
    }

    /** Returns a summary. */
    String run() throws IOException {
        history.add(source.state(), 0);
        site.start(endpoints, Fault.NONE);
        for (int phase = 0; phase < PHASES; phase++) {
            writes.sendSome();
            for (int count = random.nextInt(4); count > 0; count--) {
                inject(harms.get(random.nextInt(harms.size())));
                writes.sendSome();
                checks.tryAny(source.state().revision());
            }
            heal();
            checks.checkReported();
        }
        checks.checkAll();
        if (keep.equals(SHORT_KEEP)) {
            requirePruning();
        }
        requireRecovery();
        return checks + ", faults: " + site.linesWith("fault: ") + ", deletions: "
                + site.linesWith("deleted the old") + ", undos: "
                + site.linesWith("the undo equals");
    }

    private BackupHeader heal() {
        site.note("DEST works; the source is at revision " + source.state().revision());
        site.inject(Fault.NONE);
        return report();
    }

    private BackupHeader report() {
        return checks.addReport(this::settle, source.state());
    }

    private BackupHeader checkLatest() throws IOException {
        BackupHeader report = report();
        checks.checkLatest();
        return report;
    }

    /* Leaves one command, which has stored the present and will not be killed. */
    private BackupHeader calmDown() {
        site.inject(Fault.NONE);
        site.running().stream().filter(RunningBackup::isDoomed).forEach(RunningBackup::close);
        supervised().stream().skip(1).forEach(RunningBackup::close);
        writes.put("calm");
        return heal();
    }

    private BackupHeader settle() {
        return site.settle(member.side(), this::supervised);
    }

    /* Starts the command again after its exit, as systemd does. */
    private List<RunningBackup> supervised() {
        List<RunningBackup> running = site.running();
        return running.isEmpty() ? List.of(site.start(endpoints, Fault.NONE)) : running;
    }

    private void inject(Harm harm) throws IOException {
        site.note("fault: " + harm + " at revision " + source.state().revision());
        switch (harm) {
            case KILL -> supervised().getFirst().killAfter(random.nextInt(40));
            case STOP -> site.stopAll();
            case SECOND_COMMAND -> {
                supervised().stream().skip(1).forEach(RunningBackup::close);
                site.start(endpoints, Fault.NONE);
            }
            case FULL -> breakDestination(Fault.FULL);
            case CUT_OFF -> breakDestination(Fault.CUT_OFF);
            case LOST_ANSWERS -> breakDestination(call -> {
                if (call.hasCreated("")) {
                    throw new IOException("Connection reset");
                }
            });
            case NO_DELETIONS -> refuseDeletions();
            case DAMAGE -> files.damageOne();
            case REMOVAL -> files.deleteOne();
            case OLD_FILES_DELETED -> files.deleteOld(ageFiles());
            case OLD_FILES_ARCHIVED -> files.archiveOld(ageFiles());
            case CUT_DOWNLOADS -> files.cutDownloads();
            case CLOCK_FORWARD -> site.clock.step(clockStep());
            case CLOCK_BACK -> {
                Duration step = clockStep();
                history.clockSteppedBackTo(site.clock.millis() - step.toMillis());
                checks.clockSteppedBack();
                site.clock.step(step.negated());
            }
            case RESTART -> source.restart();
            case RESTORE -> restoreSource();
            case QUIET_RESTART -> restartQuietly();
            case SECOND_COMMAND_WITH_OTHER_FLAGS -> startWithOtherFlags();
            case DRILL -> drill(() -> member.copy(random.nextBoolean() ? 0 : 1_000_000));
            case CLONE -> {
                ModelledSource.Disk disk = source.copyDisk();
                drill(() -> member.twin(disk.directory()));
            }
            case IDLE -> idle();
            case UNDO -> undo();
            case ROLLBACK -> rollBack();
            case SPLIT_BRAIN -> splitBrain();
        }
    }

    /* Leaves a reported revision that the newest snapshot lacks. */
    private BackupHeader ageFiles() {
        calmDown();
        writes.put("newer");
        source.compact(source.state().revision());
        writeUntilSnapshot();
        return report();
    }

    private void refuseDeletions() throws IOException {
        site.inject(Fault.NO_DELETIONS);
        writeUntilSnapshot();
        checkLatest();
    }

    private void restartQuietly() throws IOException {
        long chain = calmDown().getChain();
        if (random.nextBoolean()) {
            site.stopAll();
        }
        source.restart();
        writes.put("restarted");
        BackupHeader next = checkLatest();
        if (!checks.isDamaged(chain) && next.getChain() != chain) {
            assertThat(next.getRetention().getAncestry().getSameSourceList())
                    .as("the chains before a restart")
                    .contains(chain);
        }
    }

    /* If the machine pauses, the new command may begin as the writer. Then its retention applies. */
    private void startWithOtherFlags() {
        calmDown();
        RunningBackup first = supervised().getFirst();
        AtomicBoolean hasWritten = new AtomicBoolean();
        site.start(endpoints,
                call -> hasWritten.compareAndSet(false, call.hasCreated("segment")), otherFlags());
        writeUntil("a second command",
                () -> hasWritten.get() || site.hasNewestSaid("another command"));
        if (hasWritten.get()) {
            site.note("  the second command began as the writer");
            checks.shortened(OTHER_KEEP);
        }
        if (random.nextBoolean()) {
            first.close();
        }
        writeUntilSnapshot();
    }

    private BackupSettings otherFlags() {
        return new BackupSettings(BackupSite.LAG.multipliedBy(random.nextInt(1, 4)),
                Duration.ofMillis(500), OTHER_KEEP, site.folder, site.clock);
    }

    private interface Copy {
        OneMember start() throws IOException;
    }

    /* The copy's command starts while the copy may still equal production, whose command may be down. It runs until it prunes. */
    private void drill(Copy maker) throws IOException {
        calmDown();
        if (random.nextInt(3) == 0) {
            site.stopAll();
        }
        try (OneMember copy = maker.start();
                RunningBackup command = site.startApart(List.of(copy.endpoint()), Fault.NONE,
                        otherFlags())) {
            SourceState first = SourceState.of(copy);
            site.settle(copy.side(), () -> List.of(command));
            copy.put("drill", "");
            long chain = site.settle(copy.side(), () -> List.of(command)).getChain();
            checks.addCopy(chain, List.of(first, SourceState.of(copy)));
            site.await("the copy's pruning",
                    () -> site.linesWith("deleted the old files of chain " + chain + ":") > 0);
            if (random.nextBoolean()) {
                checkLatest();
            }
        }
        site.note("  the drill has ended");
        checkLatest();
    }

    /* The check restores times inside the idle spell. */
    private void idle() throws IOException {
        heal();
        long endMillis = site.clock.millis() + BackupSite.LAG.toMillis() * random.nextInt(5, 30);
        site.await("the end of an idle spell", () -> site.clock.millis() > endMillis);
        writes.put("awake");
        report();
        checks.checkReported();
    }

    /* The second undo meets the keys of the first one. */
    private void undo() throws IOException {
        for (int count = 0; count < 2; count++) {
            writes.sendSome();
            new RandomUndo(endpoints.getFirst(), site, writes, random).run(heal().getChain(),
                    checks::isBackedUp);
        }
    }

    private void writeUntilSnapshot() {
        long count = site.linesWith("saved a snapshot");
        writeUntil("a snapshot", () -> site.linesWith("saved a snapshot") > count);
    }

    private void writeUntil(String what, BooleanSupplier condition) {
        site.await(what, () -> {
            supervised();
            writes.put("busy");
            return condition.getAsBoolean();
        });
    }

    /* Neither a drill nor a refused deletion may stop the retention for good. */
    private void requirePruning() {
        Path segment = site.dest.resolve(FileName.of(calmDown(), FileName.Kind.SEGMENT).toString());
        writeUntil("the deletion of " + segment, () -> Files.notExists(segment));
    }

    /* Waits until a command has met the fault. */
    private void breakDestination(Fault fault) {
        AtomicBoolean hasStruck = new AtomicBoolean();
        site.inject(call -> {
            try {
                fault.at(call);
            } catch (IOException failed) {
                hasStruck.set(true);
                throw failed;
            }
        });
        writeUntil("a failed call", hasStruck::get);
    }

    private Duration clockStep() {
        return random.nextBoolean()
                ? Duration.ofMillis(random.nextInt(300))
                : Duration.ofHours(random.nextInt(1, 10_000));
    }

    private void restoreSource() throws IOException {
        long oldRevision = source.state().revision();
        long bump = random.nextBoolean() ? 0 : random.nextInt(1, 30);
        boolean passesUnseen = random.nextBoolean();
        Optional<BackupSite.Restored> restored = Optional.empty();
        for (int tries = 0; tries < 10 && restored.isEmpty(); tries++) {
            restored = checks.tryAny(oldRevision);
        }
        if (restored.isEmpty()) {
            return;
        }
        if (passesUnseen) {
            site.stopAll();
        }
        site.note("  to revision " + restored.get().state().revision() + " + " + bump);
        long sentMillis = site.clock.millis();
        source.restore(restored.get().file(), restored.get().state(), bump);
        history.addRestored(source.state(), sentMillis);
        source.state().leases().forEach((id, ttl) -> {
            if (ttl < ModelledSource.TTL_SECONDS) {
                writes.change(() -> source.revoke(id)); // It could expire during the test.
            }
        });
        while (passesUnseen && source.state().revision() <= oldRevision) {
            writes.put("again");
        }
    }

    /* The old disk keeps its origin and its log. On two routes, the commands see no restart. */
    private void rollBack() throws IOException {
        ModelledSource.Disk older = source.copyDisk();
        writes.put("undone");
        writes.sendSome();
        long oldRevision = heal().getRevision();
        if (random.nextBoolean()) {
            site.stopAll();
        }
        long sentMillis = site.clock.millis();
        source.startOn(older);
        history.addRestored(source.state(), sentMillis);
        do {
            writes.put("again");
        } while (source.state().revision() <= oldRevision && random.nextInt(20) > 0);
    }

    /* A command reaches both halves, which have one member ID. It must record nothing until the operator stops one. */
    private void splitBrain() throws IOException {
        calmDown();
        site.stopAll();
        ModelledSource.Disk shared = source.copyDisk();
        try (OneMember twin = member.twin(shared.directory())) {
            ModelledSource other = source.ofTwin(twin, shared);
            RandomWrites otherWrites = new RandomWrites(other, new SourceHistory(), site.clock,
                    random.split());
            otherWrites.history().add(other.state(), site.clock.millis());
            settle();
            site.stopAll();
            long refusalCount = site.linesWith("two processes");
            site.start(List.of(endpoints.getFirst(), twin.endpoint()), Fault.NONE);
            for (RandomWrites half : List.of(writes, otherWrites)) {
                half.put("split");
                half.sendSome();
            }
            site.await("a refusal", () -> site.linesWith("two processes") > refusalCount);
            if (random.nextBoolean()) {
                site.note("  the operator keeps the other half");
                history.continueWith(otherWrites.history());
                member.stop();
                checks.addReport(() -> site.settle(twin.side(), this::supervised), other.state());
                checks.checkLatest();
                site.stopAll();
                source.startOn(other.copyDisk());
            }
            site.stopAll();
        }
    }

    /* Damage within a file stays unnoticed until the next snapshot makes that file unnecessary. */
    private void requireRecovery() throws IOException {
        writes.put("last");
        List<BackupSite.Restored> latest = new ArrayList<>();
        site.await("a restorable latest state", () -> {
            assertDoesNotThrow(this::latest).filter(one -> one.state().equals(source.state()))
                    .ifPresent(latest::add);
            return !latest.isEmpty();
        });
        site.stopAll();
        source.restore(latest.getFirst().file(), source.state(), 0);
    }

    /* After a drill, a restore, or a restart beside a killed command or a damaged chain, the user may have to name the chain. */
    private Optional<BackupSite.Restored> latest() throws IOException {
        long chain = settle().getChain();
        try {
            return Optional.of(site.restore(new Moment.Latest(),
                    Stream.of(Harm.RESTART, Harm.RESTORE, Harm.DRILL, Harm.CLONE, Harm.ROLLBACK,
                            Harm.SPLIT_BRAIN)
                            .anyMatch(harm -> site.linesWith("fault: " + harm) > 0)
                            || (checks.hasHarmedFiles()
                                    && site.linesWith("fault: QUIET_RESTART") > 0)
                                            ? chain
                                            : 0));
        } catch (CommandFailure refused) {
            site.files.progress().ifNews(List.of(refused.text()),
                    List.of(refused.text() + refused.details()));
            return Optional.empty();
        }
    }
}
