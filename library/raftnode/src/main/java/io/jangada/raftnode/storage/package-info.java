/** The stable log of a group, as the core reads it: the newest entries in memory, the others on the disk. */
@NullMarked
package io.jangada.raftnode.storage;

import org.jspecify.annotations.NullMarked;
