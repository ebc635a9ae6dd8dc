// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthRoleAddResponse;
import io.jangada.cli.answer.Done;
import io.jangada.cli.client.ClientOptions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Adds a role. */
@Command(name = "add", description = "Add a role.", mixinStandardHelpOptions = true)
final class RoleAddCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Parameters(paramLabel = "ROLE", arity = "0..*", description = "Role name.")
    private List<String> arguments = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Arguments.exactly(1, arguments, "role add command requires role name as its argument");
        String role = arguments.getFirst();
        return client.run((etcd, printer) -> {
            AuthRoleAddResponse response = etcd.auth()
                    .roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
            printer.print(new Done("Role " + role + " created", response.getHeader(), response));
        });
    }
}
