/**
 * The objects that the parts of one group share, and the checks before a group starts.
 */
@NullMarked
package io.jangada.raftnode.group;

import org.jspecify.annotations.NullMarked;
