// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.cli.client.ClientOptions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints events of keys until the command is stopped. */
@Command(name = "watch", description = "Watch keys for changes until Ctrl-C.", mixinStandardHelpOptions = true)
public final class WatchCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions client = new ClientOptions();

    @Mixin
    private WatchArguments arguments = new WatchArguments();

    @Option(names = {"-i",
        "--interactive"}, description = "Read commands from standard input, one per line: watch [OPTIONS] KEY"
                + " [RANGE_END], or progress.")
    private boolean interactive;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<String> otherwise = keysOf(System.getenv());
        if (interactive) {
            return client.run((etcd, printer) -> new WatchDialog(new WatchStream(etcd), printer,
                    otherwise).run());
        }
        int programWords = WatchArguments.programWords(
                spec.root().commandLine().getParseResult().originalArgs());
        WatchCreateRequest request = arguments.request(programWords, 1, otherwise);
        return client.run((etcd, printer) -> {
            var stream = new WatchStream(etcd);
            var output = new WatchOutput(stream, printer);
            stream.create(request, arguments.program(programWords));
            while (true) {
                output.showNext();
            }
        });
    }

    /** The keys in etcdctl's environment variables. */
    private static List<String> keysOf(Map<String, String> environment) {
        String key = environment.getOrDefault("ETCDCTL_WATCH_KEY", "");
        String end = environment.getOrDefault("ETCDCTL_WATCH_RANGE_END", "");
        return key.isEmpty()
                ? List.of()
                : Stream.of(key, end).filter(value -> !value.isEmpty()).toList();
    }
}
