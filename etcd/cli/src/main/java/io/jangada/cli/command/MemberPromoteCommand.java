// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.MemberPromoteRequest;
import io.jangada.api.etcd.MemberPromoteResponse;
import io.jangada.cli.answer.MemberChange;
import io.jangada.cli.client.ClientOptions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Promotes a learner to a voting member. */
@Command(name = "promote", description = "Promote a caught-up learner to voter.", mixinStandardHelpOptions = true)
final class MemberPromoteCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Parameters(paramLabel = "ID", arity = "0..*", description = "Hexadecimal member ID.")
    private List<String> arguments = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Arguments.exactly(1, arguments, "member ID is not provided");
        long id = GoNumbers.member(arguments.getFirst());
        return client.run((etcd, printer) -> {
            MemberPromoteResponse response = etcd.cluster()
                    .memberPromote(MemberPromoteRequest.newBuilder().setID(id).build());
            printer.print(MemberChange.of(id, "promoted in", response.getHeader(), response));
        });
    }
}
