// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.backup;

import io.jangada.server.internal.etcdfiles.OlderEtcd;
import io.jangada.toolclient.reader.PartialFiles;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The flag that makes a snapshot file suit an etcd before 3.7. */
public final class OlderEtcdOption {
    @Option(names = "--for-older-etcd", description = "Write a file compatible with etcd 3.4 to 3.6. Needs free space for a second copy of the file in the same directory.")
    private boolean isSet;

    boolean isSet() {
        return isSet;
    }

    /** The file to publish: {@code snapshot}, or a converted copy among {@code files}. */
    public Path applyTo(Path snapshot, PartialFiles files) throws IOException {
        if (!isSet) {
            return snapshot;
        }
        Path converted = files.create();
        OlderEtcd.convert(snapshot, converted);
        return converted;
    }
}
