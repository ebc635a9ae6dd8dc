// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Finds members whose data differs from the other members'. It runs on the server loop and the apply loop. */
@NullMarked
package io.jangada.server.internal.corruption;

import org.jspecify.annotations.NullMarked;
