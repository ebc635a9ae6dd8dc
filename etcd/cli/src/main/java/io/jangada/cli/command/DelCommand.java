// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.cli.answer.DeleteAnswer;
import io.jangada.cli.client.ClientOptions;
import io.jangada.cli.print.StandardError;
import io.jangada.toolclient.output.GoText;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Deletes keys. */
@Command(name = "del", description = "Delete keys.", mixinStandardHelpOptions = true)
public final class DelCommand implements Callable<Integer> {
    private static final long SECOND_THOUGHTS_MILLIS = 2_000;

    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private DelArguments arguments = new DelArguments();

    @Override
    public Integer call() throws IOException, InterruptedException {
        DeleteRangeRequest request = arguments.request();
        if (arguments.isUnmarkedRange()) {
            StandardError.say("Warning: Keys between " + GoText.quoted(request.getKey())
                    + " and " + GoText.quoted(request.getRangeEnd())
                    + " will be deleted. Press Ctrl-C within 2 seconds to keep them."
                    + " With --range there is no delay.");
            Thread.sleep(SECOND_THOUGHTS_MILLIS);
        }
        return client.run((etcd, printer) -> printer
                .print(new DeleteAnswer(etcd.kv().deleteRange(request))));
    }
}
