// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.loops.OwnCode;
import io.jangada.raftnode.status.internal.DirectoryProbe;
import io.jangada.raftnode.status.internal.RecordedEntry;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** See {@link DirectoryProbe}. */
record SampledState(WorkingState<?> working, Listener listener) implements DirectoryProbe {

    @Override
    public Optional<Sample> save(Duration within, Action meanwhile) throws IOException {
        boolean isFirst = working.isEmpty();
        Path scratch = WorkingState.newTemporary();
        SaveCall call = OwnCode.attempt(() -> working.callSave(scratch), listener::saveEnded)
                .orElse(null);
        if (call == null) {
            return Optional.empty();
        }
        Sample sample = null;
        try {
            meanwhile.run();
            call.end().get(within.toNanos(), TimeUnit.NANOSECONDS);
            FileTree tree = call.await().withChecksums(() -> false);
            call.checkWritable();
            sample = new Taken(call, tree, hash(tree), isFirst);
            listener.saveEnded(null);
            return Optional.of(sample);
        } catch (ExecutionException | CancellationException own) {
            listener.saveEnded(own);
            return Optional.empty();
        } catch (TimeoutException unfinished) {
            call.end().cancel(false);
            throw new IOException(
                    "the future returned by saveAsync did not complete within " + within.toSeconds()
                            + " s",
                    unfinished);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(
                    "interrupted while waiting for the DirectoryState to finish saving");
        } finally {
            if (sample == null) {
                call.delete();
            }
        }
    }

    @Override
    public void load(@Nullable Sample sample) throws IOException {
        Path scratch = WorkingState.newTemporary();
        try {
            working.load(sample instanceof Taken taken && !taken.isFirst()
                    ? taken.tree().copyForLoad(scratch, working::neverChanges,
                            Listing.of(taken.tree().state()))
                    : FileTree.createEmpty(FileTree.REAL_DISK, scratch));
        } finally {
            FileSets.deleteOrLog(FileTree.REAL_DISK, scratch);
        }
    }

    @Override
    public void awaitSave(Duration within) {
        working.unfinishedCall().ifPresent(call -> {
            try {
                call.end().get(within.toNanos(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException | CancellationException | TimeoutException _) {
                // The caller does not need the save.
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    @Override
    public @Nullable Object apply(RecordedEntry entry) throws IOException {
        if (entry.timer() != null) {
            working.onTimer(entry.timer(), entry);
            return null;
        }
        return working.apply(entry.command(), entry.time() == null ? null : entry);
    }

    /** See {@link Sample#contents}. It verifies the checksums too. */
    private static Map<String, Integer> hash(FileTree tree) throws IOException {
        Map<String, Integer> hashes = new TreeMap<>();
        for (Manifest.Item item : tree.items()) {
            long[] counts = new long[1 << Byte.SIZE];
            tree.read(item, (piece, _) -> {
                while (piece.hasRemaining()) {
                    counts[Byte.toUnsignedInt(piece.get())]++;
                }
            });
            hashes.put(item.name(), Arrays.hashCode(counts));
        }
        hashes.remove(FileTree.SESSIONS);
        return hashes;
    }

    /** @param isFirst whether an empty directory stands for this state */
    private record Taken(SaveCall call, FileTree tree,
            Map<String, Integer> contents, boolean isFirst) implements Sample {

        @Override
        public Map<String, Object> files() {
            return call.listing().names().stream()
                    .collect(Collectors.toMap(name -> name, call.listing()::identity));
        }

        @Override
        public void verify() throws IOException {
            call.checkComplete();
            try {
                if (!hash(tree).equals(contents)) { // A record that ends with its own CRC-32C keeps the file's checksum.
                    throw new InvalidFilesException(
                            "a file was modified after save() had written it; saved files must never change");
                }
            } catch (InvalidFilesException | NoSuchFileException changed) {
                throw new IOException(Saves.explain(changed) + ". " + SaveHealth.LINK_RULE,
                        changed);
            }
        }

        @Override
        public void delete() {
            call.delete();
        }
    }
}
