// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.tracker.Progress;
import io.jangada.raft.tracker.TrackerConfig;
import java.util.SortedMap;

/**
 * A member's complete state (etcd raft: Status). Immutable.
 *
 * @param basic the state in a few numbers
 * @param config the current configuration
 * @param progress the leader's information about each member, in ascending order of IDs; empty
 *     on other members
 */
public record Status(BasicStatus basic, TrackerConfig config, SortedMap<Long, Progress> progress) {}
