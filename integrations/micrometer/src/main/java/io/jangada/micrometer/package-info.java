// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The measurements of a host and its groups, as meters of Micrometer. */
@NullMarked
package io.jangada.micrometer;

import org.jspecify.annotations.NullMarked;
