// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The messages, frames and threads that the client and the service share. Not API. */
@NullMarked
package io.jangada.client.internal;

import org.jspecify.annotations.NullMarked;
