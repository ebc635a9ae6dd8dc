// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal;

import java.nio.file.Path;

/** A file of the log. Immutable. */
record Segment(Path path, SegmentHeader header) {}
