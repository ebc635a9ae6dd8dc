// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The virtual world of whole servers and their clients. All classes in and below this package belong to the thread of their run. */
@NullMarked
package io.jangada.simulation.internal;

import org.jspecify.annotations.NullMarked;
