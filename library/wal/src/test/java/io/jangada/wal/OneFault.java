// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import io.jangada.wal.disk.DiskCall;
import io.jangada.wal.disk.DiskFault;
import io.jangada.wal.disk.DiskFaults;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Records the calls of a disk, and lets one of them fail. */
final class OneFault implements DiskFaults {
    private final List<DiskCall> calls = new ArrayList<>();
    private final int at;
    private final Optional<DiskFault> fault;

    OneFault(int at, Optional<DiskFault> fault) {
        this.at = at;
        this.fault = fault;
    }

    List<DiskCall> calls() {
        return List.copyOf(calls);
    }

    @Override
    public Optional<DiskFault> at(DiskCall call, Path path) {
        calls.add(call);
        return calls.size() - 1 == at ? fault : Optional.empty();
    }
}
