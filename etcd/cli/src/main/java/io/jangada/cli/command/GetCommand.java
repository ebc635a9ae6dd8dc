// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.KVGrpc.KVBlockingStub;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.cli.answer.RangeAnswer;
import io.jangada.cli.client.ClientOptions;
import io.jangada.cli.client.PlainArguments;
import io.jangada.cli.print.Format;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Reads keys. */
@Command(name = "get", description = "Read keys.", mixinStandardHelpOptions = true)
public final class GetCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private GetArguments arguments = new GetArguments();

    /** A command whose flags picocli will set. */
    public GetCommand() {}

    /** A command that takes its own flags from {@code plain}. */
    public GetCommand(ClientOptions client, PlainArguments plain) {
        this.client = client;
        arguments.take(plain);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        RangeRequest request = arguments.request();
        return client.run((etcd, printer) -> {
            if (arguments.countOnly() && printer.format() != Format.FIELDS
                    && printer.format() != Format.JSON) {
                throw CommandFailure
                        .badArguments("--count-only is only for `--write-out=fields`");
            }
            if (arguments.valuesOnly() && printer.format() != Format.SIMPLE) {
                throw CommandFailure
                        .badArguments("print-value-only is only for `--write-out=simple`");
            }
            RangeResponse response = arguments.streams()
                    ? joined(etcd.kv(), request)
                    : etcd.kv().range(request);
            printer.print(new RangeAnswer(response, arguments.valuesOnly()));
        });
    }

    /* Each part carries some of the keys; the last part also carries the header and the count of the whole answer. */
    private static RangeResponse joined(KVBlockingStub kv, RangeRequest request) {
        RangeResponse.Builder whole = RangeResponse.newBuilder();
        kv.rangeStream(request)
                .forEachRemaining(part -> whole.mergeFrom(part.getRangeResponse()));
        return whole.build();
    }
}
