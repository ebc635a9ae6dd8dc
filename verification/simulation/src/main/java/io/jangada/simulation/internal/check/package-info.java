// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Checks the promises about Raft's messages, logs and states, and about the clients' calls. */
@NullMarked
package io.jangada.simulation.internal.check;

import org.jspecify.annotations.NullMarked;
