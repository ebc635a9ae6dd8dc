// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.jangada.backup.restore.Moment;
import io.jangada.backup.undo.Undo;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.fixture.TestClients;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.reader.Range;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.function.LongPredicate;

/** Undoes a random prefix to a recent revision, and compares the result with {@link UndoModel}. */
record RandomUndo(String endpoint, BackupSite site, RandomWrites writes, SplittableRandom random) {

    private static final int STATES_BACK_MAX = 30;

    private record Result(boolean hasFailed, String output) {}

    /** The backup must reach the present. {@code isBackedUp} tells whether it must also have all history since a revision. */
    void run(long chain, LongPredicate isBackedUp) throws IOException {
        List<SourceState> all = writes.history().sinceRestore();
        List<SourceState> states = all.subList(
                Math.max(0, all.size() - random.nextInt(1, STATES_BACK_MAX)), all.size());
        String prefix = random.nextBoolean() ? "" : random.nextInt(RandomWrites.GROUPS) + "/";
        long revision = states.getFirst().revision();
        boolean isCompacted = revision < writes.source().compactRevision();
        boolean usesBackup = isCompacted || random.nextBoolean();
        site.note("  undo of \"" + prefix + "\" to revision " + revision
                + (usesBackup ? " with chain " + chain : ""));
        long sentMillis = site.clock.millis();

        Result result = undo(prefix, revision, usesBackup ? chain : 0);

        site.note(result.output);
        boolean mayRefuse = usesBackup && !isBackedUp.test(revision);
        if (mayRefuse && result.hasFailed
                && !result.output.contains("not all keys are back")) {
            writes.source().expectPuts(List.of());
            return;
        }
        check(result, new UndoModel(states, prefix, includesLeased(revision)));
        writes.history().add(writes.source().state(), sentMillis);
        site.note("  the undo equals the model");
    }

    private static boolean includesLeased(long revision) {
        return revision % 2 == 0;
    }

    private void check(Result result, UndoModel model) {
        writes.source().expectPuts(model.revived);
        for (String key : Iterables.concat(model.skipped, model.withoutLease,
                model.changedBeforeDeletion)) {
            assertThat(result.output).contains('"' + key + '"');
        }
        if (!model.skipped.isEmpty() || !model.revived.isEmpty()) {
            assertThat(result.hasFailed).as("undo fails, with the skipped keys %s", model.skipped)
                    .isEqualTo(!model.skipped.isEmpty());
        }
    }

    /* Without a chain, it reads only the cluster's history. */
    private Result undo(String prefix, long revision, long chain) throws IOException {
        StringJoiner output = new StringJoiner("\n");
        Range range = new Range(ByteString.copyFromUtf8(prefix + "!"),
                ByteString.copyFromUtf8(prefix + "~"));
        try (EtcdClient client = TestClients.as("root", endpoint)) {
            return site.read(store -> {
                Undo undo = new Undo(client, range, site.folder, store.progress(), output::add);
                if (includesLeased(revision)) {
                    undo.includeLeased();
                }
                if (chain != 0) {
                    undo.useBackup(store, BackupSite.MOMENTS, chain);
                }
                undo.run(new Moment.AtRevision(revision), Undo.Changed.KEEP, () -> true);
                return new Result(false, output.toString());
            });
        } catch (CommandFailure failed) {
            return new Result(true, output.add(failed.text()).toString());
        }
    }
}
