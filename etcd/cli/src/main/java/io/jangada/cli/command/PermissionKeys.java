// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import com.google.protobuf.ByteString;
import io.jangada.cli.answer.KeyRange;
import io.jangada.cli.answer.KeyRange.Extent;
import io.jangada.toolclient.output.CommandFailure;
import java.util.List;
import picocli.CommandLine.Option;

/** The flags that choose the keys of a permission. */
final class PermissionKeys {
    @Option(names = "--prefix", description = "The permission covers all keys with the prefix KEY.")
    private boolean prefix;

    @Option(names = "--from-key", description = "The permission covers KEY and all keys after it.")
    private boolean fromKey;

    /**
     * The keys that {@code arguments} name; there must be at least one argument.
     *
     * @throws CommandFailure if the flags contradict the arguments
     */
    KeyRange range(List<String> arguments) {
        Extent extent = Extent.of(prefix, fromKey,
                "--from-key and --prefix flags are mutually exclusive");
        if (arguments.size() > 1 && extent != Extent.AS_GIVEN) {
            throw CommandFailure.badArguments("unexpected endkey argument with "
                    + (prefix ? "--prefix" : "--from-key") + " flag");
        }
        return extent == Extent.AS_GIVEN && arguments.getFirst().isEmpty()
                ? new KeyRange(ByteString.copyFrom(new byte[1]), ByteString.EMPTY) // The first possible key.
                : KeyRange.of(arguments, extent);
    }
}
