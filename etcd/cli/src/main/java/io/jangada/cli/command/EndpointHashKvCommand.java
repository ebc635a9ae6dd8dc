// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.HashKVRequest;
import io.jangada.cli.answer.HashAnswer;
import io.jangada.cli.client.ClientOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints each endpoint's hash of keys and values. */
@Command(name = "hashkv", description = "Print each endpoint's key-value hash.", mixinStandardHelpOptions = true)
final class EndpointHashKvCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Option(names = "--rev", paramLabel = "REVISION", defaultValue = "0", description = "Last revision to hash; 0 means the latest (default: ${DEFAULT-VALUE}).")
    private long revision;

    @Mixin
    private EndpointChoice choice = new EndpointChoice();

    @Override
    public Integer call() throws IOException, InterruptedException {
        HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
        return client.run((etcd, printer) -> {
            var answers = new ArrayList<HashAnswer.Of>();
            Optional<StatusRuntimeException> refused = choice.each(etcd,
                    "Failed to get the hash of endpoint %s",
                    (member, endpoint) -> answers
                            .add(new HashAnswer.Of(endpoint, member.hashKV(request))));
            printer.print(new HashAnswer(answers));
            if (refused.isPresent()) {
                throw refused.get();
            }
        });
    }
}
