// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * A member's health checks. {@code jangada doctor}, the console and the metrics all show it. The records named
 * {@code ...Facts} judge, as pure functions; {@link io.jangada.server.services.internal.health.Checkup} gathers them once a second. Nothing here is on
 * the path of a request, needs a majority, or waits for a disk. This is no API, and may change in any release.
 */
@NullMarked
package io.jangada.server.services.internal.health;

import org.jspecify.annotations.NullMarked;
