// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Watch streams, fed by the store's change events. Owned by the watch loop. */
@NullMarked
package io.jangada.server.internal.watch;

import org.jspecify.annotations.NullMarked;
