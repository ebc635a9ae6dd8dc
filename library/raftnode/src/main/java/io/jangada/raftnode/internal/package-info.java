// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * A private API for the {@code server} and {@code client} modules. {@code GroupInternals} gives access to running groups, and {@code
 * StoppedHost} to the files of a stopped member. {@code TestHooks} serves the test kit and the simulator. All may change in any release.
 */
@NullMarked
package io.jangada.raftnode.internal;

import org.jspecify.annotations.NullMarked;
