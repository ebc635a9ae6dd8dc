// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** {@code jangada groups}: administers the groups of a program that embeds the library. */
@NullMarked
package io.jangada.cli.internal.groups;

import org.jspecify.annotations.NullMarked;
