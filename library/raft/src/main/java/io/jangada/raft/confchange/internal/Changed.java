// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.confchange.internal;

import io.jangada.raft.tracker.ProgressMap;
import io.jangada.raft.tracker.TrackerConfig;

/**
 * A new configuration that is ready to come into force.
 *
 * @param config the configuration
 * @param progress the progress of its members; it shares no object with the old configuration
 */
public record Changed(TrackerConfig config, ProgressMap progress) {
    /** A configuration without members. */
    public static final Changed NOBODY = new Changed(TrackerConfig.EMPTY, ProgressMap.EMPTY);
}
