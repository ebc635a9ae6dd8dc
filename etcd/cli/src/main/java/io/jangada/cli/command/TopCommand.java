// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.cli.answer.TopAnswer;
import io.jangada.cli.client.ClientOptions;
import io.jangada.cli.print.Printer;
import io.jangada.cli.print.StandardError;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.health.ClientOrder;
import io.jangada.server.internal.health.TopClients;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.connection.Refusals;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists the heaviest clients of each endpoint. */
@Command(name = "top", description = {
    "List each endpoint's 20 heaviest clients over the last 10 to 20 seconds.",
    "",
    "Clients are identified by user, certificate common name or address, in that order.",
    "If authentication is enabled, you need the root role."}, mixinStandardHelpOptions = true)
public final class TopCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private EndpointChoice choice = new EndpointChoice();

    @Option(names = "--sort", paramLabel = "FIGURE", description = "Column to sort by: requests, in, out, memory, waited or refused. The default is load, which means memory plus traffic.")
    private String order = "load";

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (ClientOrder.labelled(order).isEmpty()) {
            throw CommandFailure
                    .error("--sort is " + GoText.quoted(order) + ", but must be one of: "
                            + String.join(", ", ClientOrder.labels()));
        }
        return client.run((etcd, printer) -> {
            try (EtcdClient chosen = choice.chosen(etcd)) {
                list(chosen, printer);
            }
        });
    }

    private void list(EtcdClient etcd, Printer printer) {
        etcd.requireEndpoints();
        List<TopAnswer.Of> answers = new ArrayList<>();
        for (String endpoint : etcd.endpoints()) {
            try {
                answers.add(new TopAnswer.Of(endpoint,
                        TopClients.parse(etcd.topClients(endpoint, order))));
            } catch (StatusRuntimeException refused) {
                StandardError.say("Failed to list the clients of endpoint " + endpoint + " ("
                        + reason(refused.getStatus()) + ")");
            }
        }
        printer.print(new TopAnswer(answers));
        if (answers.size() < etcd.endpoints().size()) {
            etcd.unreachable().forEach(StandardError::say);
            throw CommandFailure.alreadyTold();
        }
    }

    private static String reason(Status refusal) {
        if (refusal.getCode() == Status.Code.UNIMPLEMENTED) {
            return "the member does not support top, because it runs etcd or an earlier release of Jangada";
        }
        String text = Refusals.text(refusal);
        boolean lacksRole = refusal.getCode() == Status.Code.PERMISSION_DENIED
                || text.equals(EtcdError.USER_EMPTY.status().getDescription());
        return lacksRole
                ? text + "; use --user or --cert to authenticate as a user with the root role"
                : text;
    }
}
