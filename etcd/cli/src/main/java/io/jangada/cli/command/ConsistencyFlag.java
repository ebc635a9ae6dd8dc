// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.cli.client.PlainArguments;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import picocli.CommandLine.Option;

/** The flag {@code --consistency}: whether the whole cluster confirms a read, or one member answers from its own state. */
final class ConsistencyFlag {
    @Option(names = "--consistency", paramLabel = "l|s", defaultValue = "l", description = "Read consistency: l for linearizable, or s for serializable, which may be stale (default: ${DEFAULT-VALUE}).")
    private String consistency = "l";

    /** Takes the flags from {@code plain}. */
    void take(PlainArguments plain) {
        consistency = plain.text("--consistency", consistency);
    }

    /**
     * Whether one member may answer from its own state.
     *
     * @throws CommandFailure if the flag is neither {@code l} nor {@code s}
     */
    boolean isSerializable() {
        return switch (consistency) {
            case "l" -> false;
            case "s" -> true;
            default -> throw CommandFailure.badFeature(
                    "unknown consistency flag " + GoText.quoted(consistency));
        };
    }
}
