/**
 * The interface for all access to the disk, and two implementations: the real file system, and a
 * disk in memory for tests. That disk can crash, lose unforced writes and fill up.
 */
@NullMarked
package io.jangada.wal.disk;

import org.jspecify.annotations.NullMarked;
