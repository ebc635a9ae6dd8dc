// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Creates and destroys the data of stopped groups. {@code LogStart} explains when a member may found a group. */
@NullMarked
package io.jangada.raftnode.creation;

import org.jspecify.annotations.NullMarked;
