// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.bench;

/**
 * The requests of a benchmark. Immutable, except the sequence of the keys.
 *
 * @param operation of each request
 * @param keys that the requests use
 * @param valueBytes the size of a value; at least 8 for {@link Operation#WATCH}
 * @param readPercent the share of the ranges in {@link Operation#MIXED}
 * @param watcherCount the number of watchers in {@link Operation#WATCH}; each gets every put
 * @param deadlineMillis for a request; 0 for none
 * @param seed of keys and values
 */
public record Workload(Operation operation, Keys keys, int valueBytes, int readPercent,
        int watcherCount, long deadlineMillis, long seed) {}
