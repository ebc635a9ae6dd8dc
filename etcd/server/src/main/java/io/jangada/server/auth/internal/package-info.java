// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Authentication code shared by the server's packages. It is not API, and may change in any release.
 *
 * <p>Layer: shared.
 */
@NullMarked
package io.jangada.server.auth.internal;

import org.jspecify.annotations.NullMarked;
