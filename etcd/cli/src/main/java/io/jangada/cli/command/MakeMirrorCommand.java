// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.cli.answer.KeyRange;
import io.jangada.cli.answer.KeyRange.Extent;
import io.jangada.cli.client.ClientOptions;
import io.jangada.cli.client.Destination;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.ByteText;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Copies keys to another cluster, and then copies each change. */
@Command(name = "make-mirror", description = "Mirror keys and their changes to another cluster until Ctrl-C.", mixinStandardHelpOptions = true)
public final class MakeMirrorCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private Destination destination = new Destination();

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Copy only keys with this prefix.")
    private String prefix = "";

    @Option(names = "--dest-prefix", paramLabel = "PREFIX", description = "Destination prefix (default: unchanged).")
    private String destinationPrefix = "";

    @Option(names = "--no-dest-prefix", description = "Remove the prefix at the destination.")
    private boolean withoutPrefix;

    @Option(names = "--rev", paramLabel = "REVISION", defaultValue = "0", description = "Copy only the changes from this revision on. With 0, the command first copies all existing keys (default: ${DEFAULT-VALUE}).")
    private long revision;

    @Option(names = "--max-txn-ops", paramLabel = "N", defaultValue = "128", description = "Maximum operations per destination transaction (default: ${DEFAULT-VALUE}).")
    private int operationsMax;

    @Parameters(paramLabel = "DESTINATION", arity = "0..*", description = "Destination endpoint.")
    private List<String> arguments = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Arguments.exactly(1, arguments, "make-mirror takes one destination argument");
        if (withoutPrefix && !destinationPrefix.isEmpty()) {
            throw CommandFailure.badArguments("`--dest-prefix` and `--no-dest-prefix`"
                    + " cannot be set at the same time, choose one");
        }
        if (operationsMax < 1) {
            throw CommandFailure
                    .badArguments("--max-txn-ops is " + operationsMax + ", must be at least 1");
        }
        String there = withoutPrefix || !destinationPrefix.isEmpty() ? destinationPrefix : prefix;
        return client.run((etcd, _) -> {
            try (EtcdClient other = destination.connect(etcd, arguments.getFirst())) {
                new Mirror(etcd, other, KeyRange.of(List.of(prefix), Extent.PREFIX),
                        ByteText.encode(prefix), ByteText.encode(there), operationsMax)
                        .run(revision);
            }
        });
    }
}
