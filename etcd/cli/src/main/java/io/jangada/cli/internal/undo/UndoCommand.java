// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.undo;

import io.grpc.StatusRuntimeException;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.destination.Destination;
import io.jangada.backup.restore.Moment;
import io.jangada.backup.restore.Moments;
import io.jangada.backup.undo.KubernetesNamespace;
import io.jangada.backup.undo.Undo;
import io.jangada.cli.answer.KeyRange;
import io.jangada.cli.client.ClientOptions;
import io.jangada.cli.internal.backup.DestinationOptions;
import io.jangada.cli.internal.backup.TempDirOption;
import io.jangada.cli.print.StandardError;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.reader.Calls;
import io.jangada.toolclient.reader.Progress;
import io.jangada.toolclient.reader.Range;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** See {@link Undo}. The flags that this class declares have no environment variables. */
@Command(name = "undo", description = "Restore deleted keys in a running Jangada or etcd cluster. Without --at, list recent deletions.", mixinStandardHelpOptions = true)
public final class UndoCommand implements Callable<Integer> {
    private static final int LISTED_MAX = 100_000;

    @Parameters(paramLabel = "KEY", description = "The key or prefix to restore.")
    private String key = "";

    @Option(names = "--prefix", description = "Select all keys with the prefix KEY.")
    private boolean isPrefix;

    @Option(names = "--kubernetes-namespace", paramLabel = "NAME", description = "Select this Kubernetes namespace and its objects. KEY is the API server's --etcd-prefix, usually /registry.")
    private @Nullable String namespaceName;

    @Option(names = "--at", paramLabel = "TIME|REVISION", description = "Restore the keys as they were at this revision, which must be before the deletion. With --backup, you can also give a time, such as 14:05 or 10m (ten minutes ago).")
    private @Nullable String at;

    @Option(names = "--backup", paramLabel = "DEST", description = "Read history from this backup. "
            + DestinationOptions.DEST)
    private @Nullable String backup;

    @Option(names = "--chain", paramLabel = "N", description = "Read the history that \"backup list\" shows as chain N. Caution: this accepts the history even if it might belong to another cluster.")
    private long chain;

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    private boolean isConfirmed;

    @Option(names = "--overwrite", description = "Also restore keys whose value or lease has changed, or that were written again after their deletion.")
    private boolean overwrites;

    @Option(names = "--with-leases", description = "Also restore keys whose lease still exists. Caution: this can revive a lock that its holder has released.")
    private boolean includesLeased;

    @Option(names = "--ignore-history", description = "Restore each missing key without checking whether it was written again after its deletion.")
    private boolean ignoresHistory;

    @Option(names = "--allow-gaps", description = "Restore the keys even if part of the history after --at is unavailable. The command cannot tell whether the keys changed during the gap.")
    private boolean allowsGaps;

    @Option(names = "--assume-active", description = "Confirm that the Kubernetes namespace was not yet terminating at the point given by --at. The command cannot check this if the Namespace object is encrypted.")
    private boolean assumesActive;

    @Option(names = "--limit", paramLabel = "N", defaultValue = ""
            + Undo.LISTED_DEFAULT, description = "Maximum deletions to list (default: ${DEFAULT-VALUE}).")
    private int listedMax;

    @Mixin
    private TempDirOption tempDir = new TempDirOption();

    @Mixin
    private DestinationOptions destinations = new DestinationOptions();

    @Mixin
    private ClientOptions client = new ClientOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkFlags();
        Moments moments = Moments.local();
        Moment moment = at == null ? null : moments.parse(at);
        KeyRange keys = KeyRange.of(List.of(key),
                isPrefix ? KeyRange.Extent.PREFIX : KeyRange.Extent.AS_GIVEN);
        KubernetesNamespace namespace = namespaceName == null
                ? null
                : new KubernetesNamespace(key, namespaceName);
        Progress progress = new Progress(StandardError::say);
        Path temp = tempDir.path();
        return client.runWithoutProxy((etcd, _) -> {
            try (Destination destination = backup == null ? null : destinations.open(backup)) {
                Undo undo = namespace == null
                        ? new Undo(etcd, new Range(keys.key(), keys.end()), temp, progress,
                                System.out::println)
                        : new Undo(etcd, namespace, temp, progress, System.out::println);
                if (includesLeased) {
                    undo.includeLeased();
                }
                if (ignoresHistory) {
                    undo.ignoreHistory();
                }
                if (allowsGaps) {
                    undo.allowGaps();
                }
                if (assumesActive) {
                    undo.assumeActive();
                }
                if (destination != null) {
                    undo.useBackup(new ChainFiles(destination, progress), moments, chain);
                }
                if (moment == null) {
                    undo.list(listedMax);
                } else {
                    undo.run(moment, overwrites ? Undo.Changed.OVERWRITE : Undo.Changed.KEEP,
                            () -> isConfirmed || ask());
                }
            } catch (StatusRuntimeException failed) {
                throw CommandFailure.error(Calls.text(failed));
            }
        });
    }

    private void checkFlags() {
        if (key.isEmpty() && !isPrefix) {
            throw CommandFailure.badArguments("KEY is empty: add --prefix for all keys");
        }
        if (chain != 0 && backup == null) {
            throw CommandFailure.badArguments("--chain needs --backup");
        }
        if (at == null
                && (isConfirmed || overwrites || includesLeased || ignoresHistory || allowsGaps)) {
            throw CommandFailure.badArguments(
                    "--yes, --overwrite, --with-leases, --allow-gaps and --ignore-history need --at. To list the recent deletions"
                            + " instead, omit these flags");
        }
        if (assumesActive && (at == null || namespaceName == null)) {
            throw CommandFailure
                    .badArguments("--assume-active needs --kubernetes-namespace and --at");
        }
        if (at != null && listedMax != Undo.LISTED_DEFAULT) {
            throw CommandFailure.badArguments(
                    "--limit is only for the list of deletions, and has no effect with --at");
        }
        if (listedMax < 1 || listedMax > LISTED_MAX) {
            throw CommandFailure
                    .badArguments("--limit is " + listedMax + ", but must be between 1 and "
                            + LISTED_MAX);
        }
    }

    @SuppressWarnings("SystemConsoleNull") // Since JDK 25, it is null again without a terminal.
    private static boolean ask() {
        Console console = System.console();
        if (console == null || !console.isTerminal()) {
            throw CommandFailure
                    .error("nothing was written: the command cannot ask for confirmation without a terminal. Pass"
                            + " --yes to confirm");
        }
        String answer = console.readLine("Write these keys? [y/N] ");
        return answer != null && answer.strip().matches("(?i)y|yes");
    }
}
