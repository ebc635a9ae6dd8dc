// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

/**
 * Where the keys of the past come from.
 *
 * @param place the history or the chain, in words
 * @param isDeletion whether this revision itself has deleted keys of the range; the user may mean the one before it
 * @param doubt why the keys may come from another history than the cluster's; empty if they do not
 * @param terminatingSince the first known revision of the selected Namespace's termination; 0 if none is known
 */
record Origin(long revision, String place, boolean isDeletion, String doubt,
        long terminatingSince) {}
