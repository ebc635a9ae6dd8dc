// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Users, roles, tokens and permissions. The apply loop owns the state and publishes it; any thread may check permissions. */
@NullMarked
package io.jangada.server.internal.auth;

import org.jspecify.annotations.NullMarked;
