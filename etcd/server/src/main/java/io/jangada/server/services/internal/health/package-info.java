// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * A member's health checks. {@code jangada doctor}, the console and the metrics all show the results. {@code Checkup} gathers the facts once
 * a second, and the records named {@code ...Facts} evaluate them as pure functions. Nothing here is on the path of a request, needs a
 * majority, or waits for a disk. It is not API, and may change in any release.
 */
@NullMarked
package io.jangada.server.services.internal.health;

import org.jspecify.annotations.NullMarked;
