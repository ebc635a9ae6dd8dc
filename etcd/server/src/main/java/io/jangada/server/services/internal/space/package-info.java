// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Finds out what fills the quota, for {@code jangada du}, the doctor and the console. */
@NullMarked
package io.jangada.server.services.internal.space;

import org.jspecify.annotations.NullMarked;
