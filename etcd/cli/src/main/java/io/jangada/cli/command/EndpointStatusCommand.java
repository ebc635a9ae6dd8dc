// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.StatusRequest;
import io.jangada.cli.answer.StatusAnswer;
import io.jangada.cli.client.ClientOptions;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints each endpoint's status. */
@Command(name = "status", description = "Print each endpoint's status.", mixinStandardHelpOptions = true)
final class EndpointStatusCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private EndpointChoice choice = new EndpointChoice();

    @Override
    public Integer call() throws IOException, InterruptedException {
        return client.run((etcd, printer) -> {
            var answers = new ArrayList<StatusAnswer.Of>();
            Optional<StatusRuntimeException> refused = choice.each(etcd,
                    "Failed to get the status of endpoint %s",
                    (member, endpoint) -> answers.add(new StatusAnswer.Of(endpoint,
                            member.status(StatusRequest.getDefaultInstance()))));
            printer.print(new StatusAnswer(answers));
            if (refused.isPresent()) {
                throw CommandFailure.alreadyTold();
            }
        });
    }
}
