/**
 * What hosts tell each other beside their groups' messages: addresses, versions, clocks, full disks, skipped entries and removals. The same
 * notes carry the reports and answers of {@code recovery}.
 */
@NullMarked
package io.jangada.raftnode.gossip;

import org.jspecify.annotations.NullMarked;
