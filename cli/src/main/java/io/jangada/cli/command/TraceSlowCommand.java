// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.cli.answer.TracesAnswer;
import io.jangada.cli.client.ClientOptions;
import io.jangada.server.trace.internal.EndedTrace;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the timelines of slow requests. */
@Command(name = "slow", description = "Show the last requests that took longer than the member's --warning-unary-request-duration, newest first.", mixinStandardHelpOptions = true)
final class TraceSlowCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        return client.run((etcd, printer) -> printer
                .print(new TracesAnswer(EndedTrace.parseAll(etcd.traces("slow")))));
    }
}
