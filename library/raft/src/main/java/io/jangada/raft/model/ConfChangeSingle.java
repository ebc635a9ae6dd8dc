// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft.model;

/**
 * One step of a change of membership. Immutable.
 *
 * @param type what to do with the member
 * @param nodeId the member's ID; a step with 0 is skipped
 */
public record ConfChangeSingle(ConfChangeType type, long nodeId) {}
