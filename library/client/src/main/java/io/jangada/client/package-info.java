// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** A client for groups that run in other processes. Start with {@link io.jangada.client.RaftClient}. */
@NullMarked
package io.jangada.client;

import org.jspecify.annotations.NullMarked;
