// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

/**
 * The load of a {@link WatchHub}. Immutable.
 *
 * @param watchers the number of watchers
 * @param slow the number of watchers that are not synced, because they are catching up or have
 *     declined a batch
 * @param eventsTold the number of accepted events so far; an event for two watchers counts
 *     twice
 * @param eventsPending the number of committed events that wait for the hub's loop; 0 after a
 *     gap
 */
public record WatchFigures(int watchers, int slow, long eventsTold, int eventsPending) {

    static final WatchFigures NONE = new WatchFigures(0, 0, 0, 0);

    WatchFigures withPending(int events) {
        return new WatchFigures(watchers, slow, eventsTold, events);
    }
}
