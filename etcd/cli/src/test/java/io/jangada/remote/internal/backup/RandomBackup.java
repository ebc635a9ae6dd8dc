// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.backup;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.grpc.Status;
import io.jangada.api.internal.BackupHeader;
import io.jangada.remote.internal.backup.FaultyDestination.Fault;
import io.jangada.remote.internal.chain.FileName;
import io.jangada.remote.internal.migrate.OneMember;
import io.jangada.remote.internal.output.CommandFailure;
import io.jangada.remote.internal.reader.Calls;
import io.jangada.remote.internal.restore.Moment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** One run of {@link RandomBackupsIT}. It leaves some kinds of faults out, so that they cannot excuse the refusals that others cause. */
final class RandomBackup {
    private static final int PHASES = 8;
    private static final int LEASES = 8;

    private enum Harm {
        KILL, STOP, SECOND_COMMAND, FULL, CUT_OFF, LOST_ANSWERS, DAMAGE, REMOVAL, CLOCK_FORWARD, CLOCK_BACK, RESTART, RESTORE
    }

    private final OneMember member;
    private final ModelledSource source;
    private final BackupSite site;
    private final SplittableRandom random;
    private final SourceHistory history = new SourceHistory();
    private final RestoreChecks checks;
    private final List<Harm> harms;

    RandomBackup(OneMember member, BackupSite site, SplittableRandom random) {
        this.member = member;
        this.site = site;
        this.random = random;
        if (random.nextBoolean()) {
            member.addUsers();
        }
        source = new ModelledSource(member);
        Duration keep = Duration.ofSeconds(random.nextBoolean() ? 2 : 20);
        site.schedule(Duration.ofMillis(random.nextInt(200, 3_000)), keep);
        checks = new RestoreChecks(site, history, keep, random.split());
        harms = Stream.of(Harm.values()).filter(harm -> harm == Harm.KILL || random.nextInt(5) < 3)
                .toList();
    }

    /** Returns a summary. */
    String run() throws IOException {
        history.add(source.state(), 0);
        site.start(member);
        for (int phase = 0; phase < PHASES; phase++) {
            sendRequests();
            for (int count = random.nextInt(4); count > 0; count--) {
                inject(harms.get(random.nextInt(harms.size())));
                sendRequests();
                checks.tryAny(source.state().revision());
            }
            site.note("DEST works; the source is at revision " + source.state().revision());
            site.inject(Fault.NONE);
            checks.checkReported(this::settle, source.state());
        }
        requireRecovery();
        return checks + ", faults: " + site.linesWith("fault: ") + ", deletions: "
                + site.linesWith("deleted the old");
    }

    private BackupHeader settle() {
        return site.settle(member.side(), this::supervised);
    }

    /* Starts the command again after its exit, as systemd does. */
    private List<RunningBackup> supervised() {
        List<RunningBackup> running = site.running();
        return running.isEmpty() ? List.of(site.start(member)) : running;
    }

    private void sendRequests() {
        for (int count = random.nextInt(20); count > 0; count--) {
            change(this::sendRequest);
        }
    }

    private void change(Runnable request) {
        long sentMillis = site.clock.millis();
        request.run();
        history.add(source.state(), sentMillis);
    }

    private void sendRequest() {
        long id = 1L + random.nextInt(LEASES);
        long lease = source.state().leases().containsKey(id) ? id : 0;
        int group = random.nextInt(4);
        List<String> keys = random.ints(random.nextInt(1, 4), 0, 5).distinct()
                .mapToObj(key -> group + "/" + key).toList();
        switch (random.nextInt(16)) {
            case 0 -> Calls.unless(Status.Code.OUT_OF_RANGE, () -> {
                member.compact(Math.max(1, source.state().revision() - random.nextInt(6)));
                return true;
            });
            case 1 -> source.addOrDeleteUser("user" + group);
            case 2, 3, 4 -> {
                if (lease == 0) {
                    source.grant(id, ModelledSource.TTL_SECONDS + random.nextInt(1_000));
                } else {
                    source.revoke(id);
                }
            }
            case 5, 6 -> source.txn(keys, List.of(), 0);
            case 7, 8 -> source.txn(List.of((group + 1) + "/"), keys, lease);
            default -> source.txn(List.of(), keys, lease);
        }
    }

    private void inject(Harm harm) throws IOException {
        site.note("fault: " + harm + " at revision " + source.state().revision());
        switch (harm) {
            case KILL -> supervised().getFirst().killAfter(random.nextInt(40));
            case STOP -> site.stopAll();
            case SECOND_COMMAND -> {
                supervised().stream().skip(1).forEach(RunningBackup::close);
                site.start(member);
            }
            case FULL -> breakDestination(Fault.FULL);
            case CUT_OFF -> breakDestination(Fault.CUT_OFF);
            case LOST_ANSWERS -> breakDestination(call -> {
                if (call.hasCreated("")) {
                    throw new IOException("Connection reset");
                }
            });
            case DAMAGE, REMOVAL -> harmFile(harm);
            case CLOCK_FORWARD -> site.clock.step(clockStep());
            case CLOCK_BACK -> {
                Duration step = clockStep();
                history.clockSteppedBackTo(site.clock.millis() - step.toMillis());
                checks.clockSteppedBack();
                site.clock.step(step.negated());
            }
            case RESTART -> source.restart();
            case RESTORE -> restoreSource();
        }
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
        site.await("a failed call", () -> hasStruck.get() || site.running().isEmpty());
    }

    private Duration clockStep() {
        return random.nextBoolean()
                ? Duration.ofMillis(random.nextInt(300))
                : Duration.ofHours(random.nextInt(1, 10_000));
    }

    /* Prefers the newest files, on which the command depends. */
    private void harmFile(Harm harm) throws IOException {
        FileName.Kind kind = List.of(FileName.Kind.MANIFEST, FileName.Kind.SNAPSHOT,
                FileName.Kind.SEGMENT, FileName.Kind.SEGMENT).get(random.nextInt(4));
        int skipped = random.nextBoolean() ? 0 : random.nextInt(10);
        List<FileName> names = site.names().reversed().stream().filter(name -> name.kind() == kind)
                .toList();
        if (names.isEmpty()) {
            return;
        }
        FileName file = names.get(skipped % names.size());
        site.note("  of " + file);
        checks.damaged(file);
        try {
            if (harm == Harm.DAMAGE) {
                site.damage(file.toString());
            } else {
                Files.delete(site.dest.resolve(file.toString()));
            }
        } catch (NoSuchFileException ignored) {
            // Retention was faster.
        }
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
        history.add(source.state(), sentMillis);
        source.state().leases().forEach((id, ttl) -> {
            if (ttl < ModelledSource.TTL_SECONDS) {
                change(() -> source.revoke(id)); // It could expire during the test.
            }
        });
        while (passesUnseen && source.state().revision() <= oldRevision) {
            change(() -> source.put("again"));
        }
    }

    /* Damage within a file stays unnoticed until the next snapshot makes that file unnecessary. */
    private void requireRecovery() throws IOException {
        change(() -> source.put("last"));
        settle();
        List<BackupSite.Restored> latest = new ArrayList<>();
        site.await("a restorable latest state", () -> {
            supervised();
            assertDoesNotThrow(this::latest).filter(one -> one.state().equals(source.state()))
                    .ifPresent(latest::add);
            return !latest.isEmpty();
        });
        site.stopAll();
        source.restore(latest.getFirst().file(), source.state(), 0);
    }

    /* After a restore of the source, the user may have to name the chain. */
    private Optional<BackupSite.Restored> latest() throws IOException {
        try {
            return Optional.of(site.restore(new Moment.Latest(),
                    site.linesWith("fault: RESTORE") > 0 ? site.names().getLast().chain() : 0));
        } catch (CommandFailure refused) {
            site.files.progress().ifNews(List.of(refused.text()),
                    List.of(refused.text() + refused.details()));
            return Optional.empty();
        }
    }
}
