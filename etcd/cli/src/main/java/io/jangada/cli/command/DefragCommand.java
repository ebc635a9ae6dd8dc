// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.DefragmentRequest;
import io.jangada.cli.client.ClientOptions;
import io.jangada.cli.print.Printer;
import io.jangada.cli.print.StandardError;
import io.jangada.server.StartException;
import io.jangada.server.StoppedMember;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.connection.Refusals;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Defragments the storage of members. */
@Command(name = "defrag", description = "Reclaim unused disk space on each endpoint, or on a stopped member.", mixinStandardHelpOptions = true)
public final class DefragCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private EndpointChoice choice = new EndpointChoice();

    @Option(names = "--data-dir", paramLabel = "DIRECTORY", defaultValue = "", description = "Defragment a stopped member's data directory instead of the endpoints.")
    private String dataDir = "";

    @Option(names = "--timeout", hidden = true, description = "Has no effect. Accepted for compatibility with etcdutl.")
    private String unusedTimeout = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!dataDir.isEmpty()) {
            return defragment(dataDir);
        }
        return client.run((etcd, printer) -> {
            boolean isDone = true;
            try (EtcdClient chosen = choice.chosen(etcd)) {
                for (String endpoint : chosen.endpoints()) {
                    isDone &= defragment(chosen, endpoint, printer);
                }
            }
            if (!isDone) {
                throw CommandFailure.alreadyTold();
            }
        });
    }

    private static boolean defragment(EtcdClient etcd, String endpoint, Printer printer) {
        long start = System.nanoTime();
        try {
            etcd.maintenance(endpoint).defragment(DefragmentRequest.getDefaultInstance());
            printer.say("Finished defragmenting etcd member[" + endpoint + "]. took "
                    + GoText.duration(System.nanoTime() - start));
            return true;
        } catch (StatusRuntimeException refused) {
            StandardError.say("Failed to defragment etcd member[" + endpoint + "]. took "
                    + GoText.duration(System.nanoTime() - start) + ". ("
                    + Refusals.text(refused.getStatus()) + ")");
            return false;
        }
    }

    private static int defragment(String directory) {
        try {
            StoppedMember.defragment(ServerConfig.builder("stopped", Path.of(directory)).build());
            StandardError.say("finished defragmenting directory " + directory);
            return 0;
        } catch (StartException | ConfigException failed) {
            throw CommandFailure.error("Failed to defragment etcd data[" + directory + "] ("
                    + failed.getMessage() + ")");
        }
    }
}
