// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.large;

/**
 * The resources that the members and tools have used for some work.
 *
 * @param anonymousBytes the peak of the largest process
 * @param diskBytes the peak of all files, by the file system's free space
 */
record Cost(double cpuSeconds, double wallSeconds, long writtenBytes, long anonymousBytes,
        long diskBytes) {
    @Override
    public String toString() {
        return Report.number(cpuSeconds) + " s CPU, " + Report.number(wallSeconds) + " s wall, "
                + Report.gigabytes(writtenBytes) + " written; peaks: " + (anonymousBytes >> 20)
                + " MiB anonymous memory, " + Report.gigabytes(diskBytes) + " disk";
    }
}
