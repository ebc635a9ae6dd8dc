// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import java.util.Map;
import java.util.Set;

/** The checksums of the members' states after one entry. Immutable. Only Jangada implements this interface. */
public interface StateComparison {
    /** The index of that entry. */
    long index();

    /** By member, the CRC-32C of what {@link StateSnapshot#writeTo} writes. */
    Map<Long, Long> checksums();

    /** The members without a checksum: they are down or too slow, run another version of the program, or wait for the limits of their sessions. */
    Set<Long> missing();

    /** The members that disagree with more than half of the checksums; all compared members if no checksum is so common. */
    Set<Long> differing();
}
