// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * The scheduler, and the tables and helpers that all layers use. Nothing here uses a higher layer.
 *
 * <p>Layer: shared.
 */
@NullMarked
package io.jangada.server.internal;

import org.jspecify.annotations.NullMarked;
