// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.history;

import java.util.List;

/**
 * A watcher and all responses that it received, in order. If a client resumes a broken watcher,
 * record two watchers: the second starts at the revision after the last one that the first
 * received. Immutable.
 *
 * @param id the watcher's ID in the history
 * @param client the client that created it
 * @param callNanos time of the request that created it
 * @param request the range and options of the watcher
 * @param responses the responses that it received
 */
public record Watch(int id, long client, long callNanos, WatchRequest request,
        List<WatchResponse> responses) {
    /** Copies the list. */
    public Watch {
        responses = List.copyOf(responses);
    }
}
