// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import com.google.gson.JsonParser;
import io.jangada.cli.answer.TraceAnswer;
import io.jangada.cli.answer.TracesAnswer;
import io.jangada.cli.client.ClientOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the timelines of slow requests. */
@Command(name = "slow", description = "Show recent requests that exceeded the member's --warning-unary-request-duration, newest first.", mixinStandardHelpOptions = true)
final class TraceSlowCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        return client.run((etcd, printer) -> printer
                .print(new TracesAnswer(JsonParser.parseString(etcd.traces("slow")).getAsJsonArray()
                        .asList().stream().map(TraceAnswer::of).toList())));
    }
}
