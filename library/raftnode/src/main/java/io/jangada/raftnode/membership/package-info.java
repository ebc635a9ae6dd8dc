/**
 * The members of a group, their addresses and versions, and the steps of a change of membership.
 */
@NullMarked
package io.jangada.raftnode.membership;

import org.jspecify.annotations.NullMarked;
