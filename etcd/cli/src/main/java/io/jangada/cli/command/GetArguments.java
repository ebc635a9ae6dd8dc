// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeRequest.SortOrder;
import io.jangada.api.etcd.RangeRequest.SortTarget;
import io.jangada.api.etcd.RequestOp;
import io.jangada.cli.answer.KeyRange;
import io.jangada.cli.answer.KeyRange.Extent;
import io.jangada.cli.client.PlainArguments;
import io.jangada.toolclient.output.CommandFailure;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of a get, on the command line and in a transaction. */
@Command(name = "get")
final class GetArguments implements TxnOperation {
    @Option(names = "--prefix", description = "Get all keys with the prefix KEY.")
    private boolean prefix;

    @Option(names = "--from-key", description = "Get KEY and all keys after it.")
    private boolean fromKey;

    @Option(names = "--limit", paramLabel = "N", defaultValue = "0", description = "Maximum number of keys; 0 means unlimited (default: ${DEFAULT-VALUE}).")
    private long limit;

    @Option(names = "--order", paramLabel = "ORDER", defaultValue = "", description = "Sort order: ASCEND or DESCEND (default: ASCEND).")
    private String order = "";

    @Option(names = "--sort-by", paramLabel = "TARGET", defaultValue = "", description = "Field to sort by: CREATE, KEY, MODIFY, VALUE or VERSION (default: KEY).")
    private String sortBy = "";

    @Option(names = "--rev", paramLabel = "REVISION", defaultValue = "0", description = "Revision to read; 0 means the latest (default: ${DEFAULT-VALUE}).")
    private long revision;

    @Option(names = "--keys-only", description = "Print only keys.")
    private boolean keysOnly;

    @Option(names = "--count-only", description = "Print only the key count. Requires --write-out=fields or json.")
    private boolean countOnly;

    @Option(names = "--print-value-only", description = "Print only values. Requires --write-out=simple.")
    private boolean valuesOnly;

    @Option(names = "--stream", description = "Stream the response in chunks.")
    private boolean streams;

    @Mixin
    private ConsistencyFlag consistency = new ConsistencyFlag();

    @Mixin
    private RevisionFilter filter = new RevisionFilter();

    @Parameters(paramLabel = "KEY [RANGE_END]", arity = "0..*", description = "A key or key range.")
    private List<String> arguments = List.of();

    /** Takes the flags from {@code plain}. */
    void take(PlainArguments plain) {
        prefix = plain.isOn("--prefix");
        fromKey = plain.isOn("--from-key");
        limit = plain.number("--limit", limit);
        order = plain.text("--order", order);
        sortBy = plain.text("--sort-by", sortBy);
        revision = plain.number("--rev", revision);
        keysOnly = plain.isOn("--keys-only");
        countOnly = plain.isOn("--count-only");
        valuesOnly = plain.isOn("--print-value-only");
        streams = plain.isOn("--stream");
        consistency.take(plain);
        filter.take(plain);
        arguments = plain.rest();
    }

    boolean valuesOnly() {
        return valuesOnly;
    }

    boolean streams() {
        return streams;
    }

    boolean countOnly() {
        return countOnly;
    }

    /**
     * The request for these arguments.
     *
     * @throws CommandFailure if the arguments contradict each other
     */
    RangeRequest request() {
        Extent extent = Extent.of(prefix, fromKey,
                "`--prefix` and `--from-key` cannot be set at the same time, choose one");
        if (arguments.isEmpty()) {
            throw CommandFailure.badArguments("get command needs one argument as key"
                    + " and an optional argument as range_end");
        }
        if (arguments.size() > 1 && extent != Extent.AS_GIVEN) {
            throw CommandFailure.badArguments("too many arguments, only accept one argument"
                    + " when `--prefix` or `--from-key` is set");
        }
        KeyRange range = KeyRange.of(arguments, extent);
        RangeRequest.Builder request = RangeRequest.newBuilder()
                .setSerializable(consistency.isSerializable())
                .setSortOrder(sortOrder()).setSortTarget(sortTarget())
                .setKey(range.key()).setRangeEnd(range.end()).setLimit(limit)
                .setRevision(revision).setKeysOnly(keysOnly).setCountOnly(countOnly);
        filter.addTo(request);
        return request.build();
    }

    @Override
    public RequestOp operation() {
        return RequestOp.newBuilder().setRequestRange(request()).build();
    }

    private SortOrder sortOrder() {
        return switch (order.toUpperCase(Locale.ROOT)) {
            case "" -> SortOrder.NONE;
            case "ASCEND" -> SortOrder.ASCEND;
            case "DESCEND" -> SortOrder.DESCEND;
            default -> throw CommandFailure.badFeature("bad sort order " + order);
        };
    }

    private SortTarget sortTarget() {
        return switch (sortBy.toUpperCase(Locale.ROOT)) {
            case "", "KEY" -> SortTarget.KEY;
            case "CREATE" -> SortTarget.CREATE;
            case "MODIFY" -> SortTarget.MOD;
            case "VALUE" -> SortTarget.VALUE;
            case "VERSION" -> SortTarget.VERSION;
            default -> throw CommandFailure.badFeature("bad sort target " + sortBy);
        };
    }
}
