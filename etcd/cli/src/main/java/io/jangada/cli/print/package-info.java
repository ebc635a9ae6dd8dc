// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The formats of {@code --write-out}. A command's output is an Answer, and a Printer prints it in one of the formats. */
@NullMarked
package io.jangada.cli.print;

import org.jspecify.annotations.NullMarked;
