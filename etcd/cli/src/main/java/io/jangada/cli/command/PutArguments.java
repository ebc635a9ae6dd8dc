// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RequestOp;
import io.jangada.cli.client.PlainArguments;
import io.jangada.toolclient.output.ByteText;
import io.jangada.toolclient.output.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of a put, on the command line and in a transaction. */
@Command(name = "put")
final class PutArguments implements TxnOperation {
    @Option(names = "--lease", paramLabel = "ID", defaultValue = "0", description = "Attach the key to this lease (hexadecimal).")
    private String lease = "0";

    @Option(names = "--prev-kv", description = "Print the previous key and value.")
    private boolean previous;

    @Option(names = "--ignore-value", description = "Keep the current value.")
    private boolean ignoreValue;

    @Option(names = "--ignore-lease", description = "Keep the current lease.")
    private boolean ignoreLease;

    @Parameters(paramLabel = "KEY [VALUE]", arity = "0..*", description = "Key and value. If you omit the value, it is read from standard input.")
    private List<String> arguments = List.of();

    /** Takes the flags from {@code plain}. */
    void take(PlainArguments plain) {
        lease = plain.text("--lease", lease);
        previous = plain.isOn("--prev-kv");
        ignoreValue = plain.isOn("--ignore-value");
        ignoreLease = plain.isOn("--ignore-lease");
        arguments = plain.rest();
    }

    /**
     * The request for these arguments.
     *
     * @param input provides the value if there is no second argument; it must not be empty then
     * @throws CommandFailure if the arguments contradict each other
     */
    PutRequest request(InputStream input) {
        if (arguments.isEmpty()) {
            throw needsMore();
        }
        long leaseId = GoNumbers.lease(lease, "bad lease ID");
        if (ignoreValue && arguments.size() > 1) {
            throw CommandFailure.badArguments(
                    "put command needs only 1 argument when 'ignore-value' is set");
        }
        return PutRequest.newBuilder().setKey(ByteText.encode(arguments.getFirst()))
                .setValue(ignoreValue ? ByteString.EMPTY : value(input)).setLease(leaseId)
                .setPrevKv(previous).setIgnoreValue(ignoreValue).setIgnoreLease(ignoreLease)
                .build();
    }

    @Override
    public RequestOp operation() {
        return RequestOp.newBuilder().setRequestPut(request(InputStream.nullInputStream()))
                .build();
    }

    private ByteString value(InputStream input) {
        if (arguments.size() > 1) {
            return ByteText.encode(arguments.get(1));
        }
        try {
            ByteString read = ByteString.readFrom(input);
            if (read.isEmpty()) {
                throw needsMore();
            }
            return read;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static CommandFailure needsMore() {
        return CommandFailure.badArguments(
                "put command needs 1 argument and input from stdin or 2 arguments");
    }
}
