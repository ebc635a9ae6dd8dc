// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.api.etcd.RangeRequest;
import io.jangada.cli.client.PlainArguments;
import io.jangada.toolclient.output.CommandFailure;
import picocli.CommandLine.Option;

/** The flags that limit a get to keys by the revision of their creation or of their last change. */
final class RevisionFilter {
    @Option(names = "--min-create-rev", paramLabel = "REVISION", defaultValue = "0", description = "Minimum creation revision.")
    private long createMin;

    @Option(names = "--max-create-rev", paramLabel = "REVISION", defaultValue = "0", description = "Maximum creation revision.")
    private long createMax;

    @Option(names = "--min-mod-rev", paramLabel = "REVISION", defaultValue = "0", description = "Minimum modification revision.")
    private long modifyMin;

    @Option(names = "--max-mod-rev", paramLabel = "REVISION", defaultValue = "0", description = "Maximum modification revision.")
    private long modifyMax;

    /** Takes the flags from {@code plain}. */
    void take(PlainArguments plain) {
        createMin = plain.number("--min-create-rev", createMin);
        createMax = plain.number("--max-create-rev", createMax);
        modifyMin = plain.number("--min-mod-rev", modifyMin);
        modifyMax = plain.number("--max-mod-rev", modifyMax);
    }

    /**
     * Adds the given limits to {@code request}.
     *
     * @throws CommandFailure if a lower limit is above its upper limit
     */
    void addTo(RangeRequest.Builder request) {
        check("getMinCreateRev", createMin, "getMaxCreateRev", createMax);
        check("getMinModRev", modifyMin, "getMaxModRev", modifyMax);
        request.setMinCreateRevision(Math.max(0, createMin))
                .setMaxCreateRevision(Math.max(0, createMax))
                .setMinModRevision(Math.max(0, modifyMin))
                .setMaxModRevision(Math.max(0, modifyMax));
    }

    private static void check(String minName, long min, String maxName, long max) {
        if (max > 0 && min > max) {
            throw CommandFailure
                    .badFeature(minName + "(=" + min + ") > " + maxName + "(=" + max + ")");
        }
    }
}
