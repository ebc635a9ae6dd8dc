// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

/**
 * The state that need not be saved: the leader and this member's role (etcd raft: SoftState).
 * Immutable.
 *
 * @param leader the leader's ID; 0 if this member knows no leader
 * @param role this member's role
 */
public record SoftState(long leader, RoleName role) {}
