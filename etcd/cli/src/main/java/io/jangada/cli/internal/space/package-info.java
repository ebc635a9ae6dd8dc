// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Shows what fills the quota: {@code jangada du}, and its figures in the findings of the doctor. */
@NullMarked
package io.jangada.cli.internal.space;

import org.jspecify.annotations.NullMarked;
