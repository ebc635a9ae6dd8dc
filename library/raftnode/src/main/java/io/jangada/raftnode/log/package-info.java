// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The log of one group: reads it at the start, hands appends to the log writer, and cuts it behind snapshots. */
@NullMarked
package io.jangada.raftnode.log;

import org.jspecify.annotations.NullMarked;
