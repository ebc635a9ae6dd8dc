// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Tests with the oldest version of each dependency. This module's POM sets the versions. */
@NullMarked
package io.jangada.oldest;

import org.jspecify.annotations.NullMarked;
