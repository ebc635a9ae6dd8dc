// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.cli.answer.KeyRange;
import io.jangada.cli.answer.KeyRange.Extent;
import io.jangada.toolclient.output.CommandFailure;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of a watch, on the command line and in interactive mode. */
@Command(name = "watch")
final class WatchArguments {
    @Option(names = "--prefix", description = "Watch all keys with the prefix KEY.")
    private boolean prefix;

    @Option(names = "--rev", paramLabel = "REVISION", defaultValue = "0", description = "Start revision; 0 watches only new changes (default: ${DEFAULT-VALUE}).")
    private long revision;

    @Option(names = "--prev-kv", description = "Also print the previous key and value.")
    private boolean previous;

    @Option(names = "--progress-notify", description = "Print periodic progress notifications.")
    private boolean progressNotify;

    @Parameters(paramLabel = "KEY [RANGE_END] [-- COMMAND...]", arity = "0..*", description = "A key or key range. COMMAND runs for each event.")
    private List<String> arguments = List.of();

    /**
     * The request that creates a watcher.
     *
     * @param programWords how many arguments at the end belong to the program to run
     * @param watchId the watcher's ID
     * @param otherwise the keys to watch if the arguments name none
     * @throws CommandFailure if the arguments contradict each other
     */
    WatchCreateRequest request(int programWords, long watchId, List<String> otherwise) {
        List<String> given = arguments.subList(0, arguments.size() - programWords);
        List<String> keys = given.isEmpty() ? otherwise : given;
        if (keys.isEmpty() || keys.size() > 2) {
            throw CommandFailure.badArguments("bad number of arguments");
        }
        if (prefix && keys.size() > 1) {
            throw CommandFailure
                    .badArguments("`range_end` and `--prefix` are mutually exclusive");
        }
        KeyRange range = keys.getFirst().isEmpty() && !prefix
                ? new KeyRange(ByteString.copyFrom(new byte[1]), ByteString.EMPTY)
                : KeyRange.of(keys, prefix ? Extent.PREFIX : Extent.AS_GIVEN);
        return WatchCreateRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end())
                .setStartRevision(revision).setPrevKv(previous)
                .setProgressNotify(progressNotify).setWatchId(watchId).build();
    }

    /** The last {@code programWords} arguments: the program to run for each event. */
    List<String> program(int programWords) {
        return List.copyOf(arguments.subList(arguments.size() - programWords, arguments.size()));
    }

    /**
     * How many words follow the first {@code --}; 0 if there is no {@code --}.
     *
     * @throws CommandFailure if {@code --} is the last word
     */
    static int programWords(List<String> words) {
        int end = words.indexOf("--");
        if (end >= 0 && end == words.size() - 1) {
            throw CommandFailure.badArguments(
                    "bad number of arguments (found separator --, but no commands)");
        }
        return end < 0 ? 0 : words.size() - end - 1;
    }
}
