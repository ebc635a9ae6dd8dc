// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import java.io.IOException;

/** Ends a transfer of files to a peer that takes only streams: see {@link Manifest#PROBE_BYTES}. */
final class StreamWantedException extends IOException {
    private static final long serialVersionUID = 1;

    StreamWantedException() {
        super("the peer takes no files: it does not accept file snapshots, so the snapshot will be sent as a stream instead");
    }
}
