// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Exchanges the members' state in {@code Introduction} messages. {@code Introductions} sends and receives them, and lists the class for
 * each of their subjects.
 */
@NullMarked
package io.jangada.raftnode.gossip;

import org.jspecify.annotations.NullMarked;
