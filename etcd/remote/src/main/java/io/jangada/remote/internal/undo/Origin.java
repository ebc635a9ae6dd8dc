// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.undo;

/**
 * Where the keys of the past come from.
 *
 * @param place the history or the chain, in words
 * @param isDeletion whether this revision itself has deleted keys of the range; the user may mean the one before it
 */
record Origin(long revision, String place, boolean isDeletion) {}
