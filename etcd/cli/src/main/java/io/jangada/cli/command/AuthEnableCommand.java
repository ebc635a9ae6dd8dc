// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.AuthEnableRequest;
import io.jangada.api.etcd.AuthRoleAddRequest;
import io.jangada.api.etcd.AuthUserGrantRoleRequest;
import io.jangada.cli.client.ClientOptions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Turns authentication on. */
@Command(name = "enable", description = "Enable authentication, and grant user root the root role if necessary.", mixinStandardHelpOptions = true)
final class AuthEnableCommand implements Callable<Integer> {
    private static final String ROOT = "root";
    private static final String ROOT_HAS_NO_ROLE = "etcdserver: root user does not have root role";

    @Mixin
    private ClientOptions client = new ClientOptions();

    @Parameters(arity = "0..*", hidden = true)
    private List<String> arguments = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Arguments.exactly(0, arguments, "auth enable command does not accept any arguments");
        return client.run((etcd, printer) -> {
            try {
                etcd.auth().authEnable(AuthEnableRequest.getDefaultInstance());
            } catch (StatusRuntimeException refused) {
                if (!ROOT_HAS_NO_ROLE.equals(refused.getStatus().getDescription())) {
                    throw refused;
                }
                etcd.auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(ROOT).build());
                etcd.auth().userGrantRole(
                        AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build());
                etcd.auth().authEnable(AuthEnableRequest.getDefaultInstance());
            }
            printer.say("Authentication Enabled");
        });
    }
}
