// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * The introductions in which members tell each other their state. {@code Introductions} sends and receives them, and lists the class for
 * each subject in them.
 */
@NullMarked
package io.jangada.raftnode.gossip;

import org.jspecify.annotations.NullMarked;
