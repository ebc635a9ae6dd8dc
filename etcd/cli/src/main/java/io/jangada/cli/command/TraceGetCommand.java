// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.RangeRequest;
import io.jangada.cli.client.ClientOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Gets keys and shows the timeline. */
@Command(name = "get", description = "Read keys, but print only the latency of each step.", mixinStandardHelpOptions = true)
final class TraceGetCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private GetArguments arguments = new GetArguments();

    @Override
    public Integer call() throws IOException, InterruptedException {
        RangeRequest request = arguments.request();
        return client.run((etcd, printer) -> TracedCall.run(etcd.kv(), printer,
                kv -> kv.range(request)));
    }
}
