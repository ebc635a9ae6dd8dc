// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import org.junit.jupiter.api.Tag;

/** The damage campaign with 40 seeds. For more, set {@code -Djangada.trials=1000}. */
@Tag("thorough")
class LongDamageCampaignTest extends DamageCampaignTest {
    @Override
    int trials() {
        return Integer.getInteger("jangada.trials", 40);
    }
}
