// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.space;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.cli.client.ClientOptions;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.toolclient.connection.Refusals;
import io.jangada.toolclient.output.ByteText;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows what fills the quota. */
@Command(name = "du", description = {
    "Show quota usage by prefix and key.", "",
    "Sizes include history and deleted keys. If authentication is enabled, you need the root role."}, mixinStandardHelpOptions = true)
public final class DuCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Measure only this prefix.")
    private String prefix = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
        ByteString wanted = ByteText.encode(prefix);
        return client.run((etcd, printer) -> {
            try {
                printer.print(new SpaceAnswer(wanted,
                        SpaceClient.scan(etcd, wanted, () -> true).orElseThrow()));
            } catch (StatusRuntimeException refused) {
                throw explained(refused);
            }
        });
    }

    private static RuntimeException explained(StatusRuntimeException refused) {
        Status status = refused.getStatus();
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            return CommandFailure.error(
                    "the member does not support du, because it runs etcd or an earlier release of Jangada");
        }
        String text = Refusals.text(status);
        boolean lacksRole = status.getCode() == Status.Code.PERMISSION_DENIED
                || text.equals(EtcdError.USER_EMPTY.status().getDescription());
        return lacksRole
                ? CommandFailure
                        .error(text
                                + "; use --user or --cert to authenticate as a user with the root role")
                : refused;
    }
}
