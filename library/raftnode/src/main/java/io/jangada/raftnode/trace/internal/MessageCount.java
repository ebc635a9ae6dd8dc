// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace.internal;

/** The messages of one type that this member has sent to {@code peer} and received from it. Immutable. */
public record MessageCount(long peer, MessageType type, long sentCount, long receivedCount) {}
