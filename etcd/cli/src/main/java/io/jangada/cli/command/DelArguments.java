// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.cli.answer.KeyRange;
import io.jangada.cli.answer.KeyRange.Extent;
import io.jangada.toolclient.output.CommandFailure;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of a deletion, on the command line and in a transaction. */
@Command(name = "del")
final class DelArguments implements TxnOperation {
    @Option(names = "--prefix", description = "Delete all keys with the prefix KEY.")
    private boolean prefix;

    @Option(names = "--from-key", description = "Delete KEY and all keys after it.")
    private boolean fromKey;

    @Option(names = "--range", description = "Delete a key range immediately. Without this flag, the command first waits 2 seconds so that you can cancel.")
    private boolean range;

    @Option(names = "--prev-kv", description = "Print the deleted keys and values.")
    private boolean previous;

    @Parameters(paramLabel = "KEY [RANGE_END]", arity = "0..*", description = "A key or key range.")
    private List<String> arguments = List.of();

    /**
     * The request for these arguments.
     *
     * @throws CommandFailure if the arguments contradict each other
     */
    DeleteRangeRequest request() {
        if (arguments.isEmpty() || arguments.size() > 2) {
            throw CommandFailure.badArguments("del command needs one argument as key"
                    + " and an optional argument as range_end");
        }
        Extent extent = Extent.of(prefix, fromKey,
                "`--prefix` and `--from-key` cannot be set at the same time, choose one");
        if (range && extent != Extent.AS_GIVEN) {
            throw CommandFailure.badArguments(
                    "`--range` cannot be set with `--prefix` or `--from-key`, choose one");
        }
        if (arguments.size() > 1 && extent != Extent.AS_GIVEN) {
            throw CommandFailure.badArguments("too many arguments, only accept one argument"
                    + " when `--prefix` or `--from-key` is set");
        }
        KeyRange keys = KeyRange.of(arguments, extent);
        return DeleteRangeRequest.newBuilder().setKey(keys.key()).setRangeEnd(keys.end())
                .setPrevKv(previous).build();
    }

    /** Whether there is a second argument without {@code --range}. The user may have meant it as another key, not as the end of a range. */
    boolean isUnmarkedRange() {
        return arguments.size() > 1 && !range;
    }

    @Override
    public RequestOp operation() {
        return RequestOp.newBuilder().setRequestDeleteRange(request()).build();
    }
}
