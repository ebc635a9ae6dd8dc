// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Measures what each test class costs. */
@NullMarked
package io.jangada.stopwatch;

import org.jspecify.annotations.NullMarked;
