// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * Runs the calls of a {@link MemoryDisk}, with the failures that a test has planned. {@link #call}, {@link #change} and {@link #fault} take
 * the disk's monitor. For the other methods, the caller holds it.
 */
final class MemoryCalls {
    private final Object monitor;
    private final MemoryMachine machine;
    /** For each kind of call, how many of the next calls fail. */
    private final Map<DiskCall, Integer> failuresLeft = new EnumMap<>(DiskCall.class);
    private DiskFaults faults = DiskFaults.NONE;
    private Runnable beforeForces = () -> {};

    /** The operation of a call. Runs under the monitor. */
    interface Work<T> {
        T run() throws IOException;
    }

    /** Like {@link Work}, without a result. */
    interface Change {
        void run() throws IOException;
    }

    MemoryCalls(Object monitor, MemoryMachine machine) {
        this.monitor = monitor;
        this.machine = machine;
    }

    void faults(DiskFaults next) {
        faults = next;
    }

    void beforeForces(Runnable before) {
        beforeForces = before;
    }

    void failNext(DiskCall call, int count) {
        failuresLeft.put(call, count);
    }

    /** Uses up one of the failures that {@link #failNext} has planned. Returns false if none is left. */
    boolean takeFailure(DiskCall call) {
        int left = failuresLeft.getOrDefault(call, 0);
        if (left <= 0) {
            return false;
        }
        failuresLeft.put(call, left - 1);
        return true;
    }

    /** Drops the failures that {@link #failNext} has planned. */
    void dropFailures() {
        failuresLeft.clear();
    }

    void change(DiskCall call, Path path, Change change) throws IOException {
        call(call, path, () -> {
            change.run();
            return path;
        });
    }

    /** Runs {@code work}, which has no parts. With a fault, the call fails before or after the whole work. */
    <T> T call(DiskCall call, Path path, Work<T> work)
            throws IOException {
        Optional<DiskFault> fault = fault(call, path);
        synchronized (monitor) {
            machine.checkUp();
            if (fault.isEmpty()) {
                return work.run();
            }
            if (fault.get().done() != DiskFault.Done.NOTHING
                    && work.run() instanceof Closeable neverReturned) {
                neverReturned.close();
            }
            throw fault.get().error().exception(call, path);
        }
    }

    /** Asks the test whether this call fails. The test's code runs outside the monitor, so a call that hangs does not block others. */
    Optional<DiskFault> fault(DiskCall call, Path path) {
        if (call == DiskCall.FORCE) {
            forceHook().run();
        }
        DiskFaults present;
        synchronized (monitor) {
            present = faults;
        }
        return present.at(call, path);
    }

    private Runnable forceHook() {
        synchronized (monitor) {
            return beforeForces;
        }
    }
}
