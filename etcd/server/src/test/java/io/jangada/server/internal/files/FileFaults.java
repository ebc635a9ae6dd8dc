// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.server.internal.files.Call.Kind;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Interrupts a {@link Job} at each of its file calls, repeats the job, and checks the result. It checks each distinct state of the files
 * once.
 *
 * <p>With {@code -Djangada.faults=all}, each call fails in every way. Otherwise the ways take turns, and where many calls are alike, only
 * every fifth one counts. For one thread.
 */
public final class FileFaults {
    private static final boolean ALL = "all".equals(System.getProperty("jangada.faults"));
    /** The files of RocksDB's reserve, and those of an unfinished member, which the next attempt deletes as a whole. */
    private static final Pattern ALIKE = Pattern
            .compile("reserve-|member\\.(importing|restoring)/member/");
    private static final int ALIKE_STEP = 5;

    private final Job job;
    private final Path folder;
    private final Path start;
    private final Set<String> seen = new HashSet<>();
    private boolean isSampled;
    private int copies;

    /** Work on the files in a folder. Each directory at the top of the folder is a disk of its own. */
    public interface Job {
        /** Creates the files that the job finds. */
        void prepare(Path folder) throws Exception;

        /** Does the job, or finishes an interrupted one. Must reach all files through {@code folder}. */
        void run(Path folder) throws Exception;

        /** Asserts that the job is done. May change the files. */
        void check(Path folder) throws Exception;

        /** Asserts what must hold before an interrupted job is repeated. May change the files as a user would. */
        default void checkInterrupted(Path folder) throws Exception {}

        /** Whether every rename of this relative path fails, as in a lower layer of an overlay file system. */
        default boolean isFixed(Path path) {
            return false;
        }
    }

    /** How a call fails. */
    private enum Fault {
        /** One call finds the disk full. */
        ENOSPC("No space left on device"),
        /** One call fails. */
        EIO("Input/output error"),
        /** The call and all later ones fail. For the files, this is the same as a kill. */
        DEAD("Input/output error");

        private final String text;

        Fault(String text) {
            this.text = text;
        }
    }

    /** Prepares {@code job} in the empty {@code folder}. */
    public FileFaults(Job job, Path folder) throws Exception {
        this.job = job;
        this.folder = folder;
        this.start = Files.createDirectory(folder.resolve("start"));
        job.prepare(start);
    }

    /** Runs {@code job} without faults, under {@link WindowsRules}. Before each rename of a directory, a second run must be refused. */
    public static void runWithARival(Job job, Path folder) throws Exception {
        List<Throwable> refusals = new ArrayList<>();
        job.run(new WatchedFiles(new Durability(folder), call -> {
            if (call.kind() == Kind.RENAME && Files.isDirectory(call.path())) {
                refusals.add(catchThrowable(() -> job.run(folder)));
            }
        }).watched(folder));
        assertThat(refusals).isNotEmpty().allSatisfy(refusal -> assertThat(refusal)
                .hasMessageContaining("is in use by another process"));
    }

    /** Treats all calls as alike, for a job that takes long. */
    public FileFaults sampled() {
        isSampled = true;
        return this;
    }

    /** Crashes the machine at each call, and lets each call fail. */
    public void interruptEachCall() throws Exception {
        List<Call> calls = new ArrayList<>();
        Run whole = new Run(new Durability(start).afterKill());
        whole.attempt(calls::add);
        checkDone(whole, "no fault");
        crashAtEachCall(calls);
        assertThat(seen).as("states after a crash").hasSizeGreaterThan(2);
        int failures = 0;
        int writes = 0;
        for (int at = 0; at < calls.size(); at++) {
            if (!counts(calls, at)) {
                continue;
            }
            Call call = calls.get(at);
            for (Fault fault : call.kind().writes() ? faults(writes++) : List.of(Fault.EIO)) {
                int nth = at;
                String when = fault + " at call " + at + ", " + call;
                explained(when, () -> fail(nth, fault, when));
                failures++;
            }
        }
        System.out.println(job + ": " + calls.size() + " calls, " + failures + " failures, "
                + seen.size() + " states");
    }

    private static List<Fault> faults(int turn) {
        List<Fault> all = List.of(Fault.values());
        return ALL ? all : List.of(all.get(turn % all.size()));
    }

    private boolean counts(List<Call> calls, int at) {
        if (ALL || at % ALIKE_STEP == 0 || at + 1 >= calls.size()) {
            return true;
        }
        Call call = calls.get(at);
        return !isSampled && !(calls.get(at - 1).equals(call) && calls.get(at + 1).equals(call))
                && !ALIKE.matcher(call.path().toString()).find();
    }

    /** Kills the process, and cuts the power, before each call that writes. */
    private void crashAtEachCall(List<Call> calls) throws Exception {
        Run run = new Run(new Durability(start).afterKill());
        int[] count = {0};
        run.attempt(call -> {
            if (counts(calls, count[0]++) && call.kind().writes()) {
                List<Image> images = run.durability.afterPartialPowerCuts();
                images.add(run.durability.afterKill());
                images.add(run.durability.afterPowerCut());
                for (Image image : images) {
                    recover(image, "crash before " + call);
                }
            }
        });
        checkDone(run, "no crash");
    }

    private void recover(Image image, String when) {
        if (seen.add("crashed " + image)) {
            explained(when + ", which leaves\n" + image, () -> repeat(new Run(image), when));
        }
    }

    private void fail(int at, Fault fault, String when) throws Exception {
        Run run = new Run(new Durability(start).afterKill());
        int[] count = {0};
        try {
            run.attempt(call -> {
                int nth = count[0]++;
                if (nth == at || (nth > at && fault == Fault.DEAD)) {
                    throw new FileSystemException(call.path().toString(), null, fault.text);
                }
            });
        } catch (Exception _) {
            if (seen.add("failed " + run.durability.afterKill() + run.durability.afterPowerCut())) {
                repeat(run, when);
            } else {
                delete(run.real);
            }
            return;
        }
        checkDone(run, when + ", which the job survived");
    }

    private void repeat(Run run, String when) throws Exception {
        job.checkInterrupted(run.through(_ -> {}));
        run.attempt(_ -> {});
        checkDone(run, when);
    }

    /** A job that has returned must survive a power cut. */
    private void checkDone(Run run, String when) throws IOException {
        for (Image image : List.of(run.durability.afterKill(), run.durability.afterPowerCut())) {
            if (seen.add("done " + image)) {
                Path copy = copy(image);
                explained(when + ", and the job ends with\n" + image, () -> job.check(copy));
                delete(copy);
            }
        }
        delete(run.real);
    }

    private interface Step {
        void run() throws Exception;
    }

    private static void explained(String when, Step step) {
        try {
            step.run();
        } catch (Exception | AssertionError failed) {
            throw new AssertionError(when, failed);
        }
    }

    private Path copy(Image image) throws IOException {
        Path copy = folder.resolve("copy-" + copies++);
        image.writeTo(copy);
        return copy;
    }

    private static void delete(Path tree) throws IOException {
        try (Stream<Path> all = Files.walk(tree)) {
            for (Path one : all.toList().reversed()) {
                Files.delete(one);
            }
        }
    }

    /** A folder on a machine that keeps running: a repeated job finds what earlier attempts have left without a force. */
    private final class Run {
        private final Path real;
        private final Durability durability;

        Run(Image image) throws IOException {
            real = copy(image);
            durability = new Durability(real);
        }

        void attempt(WatchedFiles.Watcher watcher) throws Exception {
            job.run(through(watcher));
        }

        Path through(WatchedFiles.Watcher watcher) {
            return new WatchedFiles(durability, call -> {
                Path path = real.relativize(call.path());
                watcher.before(new Call(call.kind(), path));
                if (call.kind() == Kind.RENAME && job.isFixed(path)) {
                    throw new FileSystemException(path.toString(), null, "EXDEV");
                }
            }).watched(real);
        }
    }
}
