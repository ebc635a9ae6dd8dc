/** What a group has agreed in its log: the version of its commands, and whether they belong to sessions. */
@NullMarked
package io.jangada.raftnode.agreement;

import org.jspecify.annotations.NullMarked;
