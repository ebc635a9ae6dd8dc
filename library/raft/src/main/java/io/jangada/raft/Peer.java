// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.Bytes;

/**
 * An initial member of a new group (etcd raft: Peer). Immutable.
 *
 * @param id the member's ID; not 0
 * @param context the application's data, which is logged with the change that adds the member
 */
public record Peer(long id, Bytes context) {}
