// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example;

/** One member of a replicated counter, with snapshots. Each of three libraries implements it. */
interface Counter extends AutoCloseable {
    /** Adds {@code number} and returns the sum. Throws if the result is a refusal or unknown. */
    long add(long number) throws Exception;

    /** The sum, by a linearizable read. */
    long sum() throws Exception;

    boolean isLeader() throws Exception;
}
