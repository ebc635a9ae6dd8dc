// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.PutRequest;
import io.jangada.cli.client.ClientOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Puts a key and shows the timeline. */
@Command(name = "put", description = "Write a key and print the latency of each step.", mixinStandardHelpOptions = true)
final class TracePutCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private PutArguments arguments = new PutArguments();

    @Override
    public Integer call() throws IOException, InterruptedException {
        PutRequest request = arguments.request(System.in);
        return client.run((etcd, printer) -> TracedCall.run(etcd.kv(), printer,
                kv -> kv.put(request)));
    }
}
