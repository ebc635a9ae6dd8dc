// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * A member's health checks, and its heaviest clients. {@code jangada doctor}, {@code jangada top}, the console and the metrics show the
 * results. {@code Checkup} gathers the facts once a second, and the records named {@code ...Facts} evaluate them as pure functions. Nothing
 * here is on the path of another request, needs a majority, or waits for a disk.
 */
@NullMarked
package io.jangada.server.internal.health;

import org.jspecify.annotations.NullMarked;
