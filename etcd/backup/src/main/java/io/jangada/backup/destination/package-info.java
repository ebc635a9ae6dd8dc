// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The places that keep the files of a backup. */
@NullMarked
package io.jangada.backup.destination;

import org.jspecify.annotations.NullMarked;
