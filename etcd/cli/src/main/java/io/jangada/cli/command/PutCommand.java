// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.PutRequest;
import io.jangada.cli.answer.PutAnswer;
import io.jangada.cli.client.ClientOptions;
import io.jangada.cli.client.PlainArguments;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Writes a key. */
@Command(name = "put", description = "Write a key. If VALUE starts with a dash, type -- before it.", mixinStandardHelpOptions = true)
public final class PutCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private PutArguments arguments = new PutArguments();

    /** A command whose flags picocli will set. */
    public PutCommand() {}

    /** A command that takes its own flags from {@code plain}. */
    public PutCommand(ClientOptions client, PlainArguments plain) {
        this.client = client;
        arguments.take(plain);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        PutRequest request = arguments.request(System.in);
        return client.run(
                (etcd, printer) -> printer.print(new PutAnswer(etcd.kv().put(request))));
    }
}
