// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.cli.answer.HealthAnswer;
import io.jangada.cli.client.ClientOptions;
import io.jangada.cli.client.PlainArguments;
import io.jangada.cli.print.Format;
import io.jangada.cli.print.StandardError;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints whether each endpoint is healthy. */
@Command(name = "health", description = "Check each endpoint's health.", mixinStandardHelpOptions = true)
public final class EndpointHealthCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private EndpointChoice choice = new EndpointChoice();

    /** A command whose flags picocli will set. */
    public EndpointHealthCommand() {}

    /** A command that takes its own flags from {@code plain}. */
    public EndpointHealthCommand(ClientOptions client, PlainArguments plain) {
        this.client = client;
        choice.take(plain);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        return client.run((etcd, printer) -> {
            var answers = new ConcurrentLinkedQueue<HealthAnswer.Of>();
            try (EtcdClient chosen = choice.chosen(etcd);
                    var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                for (String endpoint : chosen.endpoints()) {
                    EtcdClient one = chosen.of(List.of(endpoint));
                    threads.execute(() -> answers.add(HealthCheck.of(one, endpoint)));
                }
            }
            var answer = new HealthAnswer(List.copyOf(answers));
            printer.print(answer);
            if (printer.format() == Format.SIMPLE) {
                answer.failures().forEach(StandardError::say);
            }
            if (!answer.endpoints().stream().allMatch(HealthAnswer.Of::isHealthy)) {
                throw CommandFailure.error("unhealthy cluster");
            }
        });
    }
}
