/**
 * The log of one group: reads it at the start, hands appends to the log writer, cuts it behind snapshots, and reacts to full disks.
 */
@NullMarked
package io.jangada.raftnode.log;

import org.jspecify.annotations.NullMarked;
