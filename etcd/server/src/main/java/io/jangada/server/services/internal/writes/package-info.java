// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Prepares writes for the log: estimates their cost, and checks that every member has the memory to apply them. No API. */
@NullMarked
package io.jangada.server.services.internal.writes;

import org.jspecify.annotations.NullMarked;
