// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Lists the heaviest clients for {@code jangada top} and the console, from the scheduler's counts. Nothing here is on the path of another
 * request. It is not API, and may change in any release.
 */
@NullMarked
package io.jangada.server.services.internal.load;

import org.jspecify.annotations.NullMarked;
