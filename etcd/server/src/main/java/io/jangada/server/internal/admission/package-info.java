// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Decides whether a call may run, based on the member's state and the user's permissions. {@code FrontDoor} then passes the call to its
 * service. The services later ask {@code scheduler} for memory and threads.
 */
@NullMarked
package io.jangada.server.internal.admission;

import org.jspecify.annotations.NullMarked;
